#include "raft/net/tls.hpp"

#include <stdexcept>

#ifdef SQUALL_HAS_TLS
#include <array>
#include <new>
#include <system_error>

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#endif

namespace squall::raft::net {

#ifdef SQUALL_HAS_TLS

namespace {

/// The largest content of a TLS record.
constexpr std::size_t record_bytes = 16384;

template <typename T, auto Free>
using Owned = std::unique_ptr<T, std::integral_constant<decltype(Free), Free>>;

/// Takes ownership of the result of an OpenSSL allocation.
template <auto Free, typename T>
[[nodiscard]] Owned<T, Free> owned(T* pointer) {
    if (pointer == nullptr) {
        throw std::bad_alloc();
    }
    return Owned<T, Free>(pointer);
}

/// Describes the first of this thread's OpenSSL errors, and clears them.
[[nodiscard]] std::string take_error() {
    const auto code = ::ERR_get_error();
    ::ERR_clear_error();
    if (ERR_GET_LIB(code) == ERR_LIB_SYS) {
        return std::generic_category().message(ERR_GET_REASON(code));
    }
    if (ERR_GET_LIB(code) == ERR_LIB_SSL && ERR_GET_REASON(code) == SSL_R_WRONG_VERSION_NUMBER) {
        return "the other end does not use TLS";
    }
    const char* reason = ::ERR_reason_error_string(code);
    return reason == nullptr ? "unknown error" : reason;
}

class OpenSslSession final : public TlsSession {
  public:
    OpenSslSession(SSL_CTX* context, TlsContext::Side side)
        : ssl_(owned<::SSL_free>(::SSL_new(context))) {
        ::SSL_set0_rbio(ssl_.get(), owned<::BIO_free>(::BIO_new(::BIO_s_mem())).release());
        ::SSL_set0_wbio(ssl_.get(), owned<::BIO_free>(::BIO_new(::BIO_s_mem())).release());
        if (side == TlsContext::Side::accepting) {
            ::SSL_set_accept_state(ssl_.get());
        } else {
            ::SSL_set_connect_state(ssl_.get());
            ::SSL_do_handshake(ssl_.get());  // Produces the first message.
        }
    }

    std::optional<std::string> decrypt(std::string_view received, std::string& plain) override {
        ::ERR_clear_error();
        const int size = static_cast<int>(received.size());
        if (::BIO_write(::SSL_get_rbio(ssl_.get()), received.data(), size) != size) {
            return take_error();
        }
        std::array<char, record_bytes> record;  // Not initialised: only the read part is used.
        std::size_t read = 0;
        if (!established_) {
            const int result = ::SSL_do_handshake(ssl_.get());
            if (result != 1) {
                return ending(result);
            }
            established_ = true;
        }
        while (::SSL_read_ex(ssl_.get(), record.data(), record.size(), &read) == 1) {
            plain.append(record.data(), read);
        }
        return ending(0);
    }

    bool encrypt(std::string_view plain, std::string& out) override {
        drain(out);
        // One record at a time, because OpenSSL's buffer never shrinks.
        while (!plain.empty()) {
            const std::string_view record = plain.substr(0, record_bytes);
            std::size_t written = 0;
            if (::SSL_write_ex(ssl_.get(), record.data(), record.size(), &written) != 1) {
                ::ERR_clear_error();
                return false;
            }
            plain.remove_prefix(written);
            drain(out);
        }
        return true;
    }

    [[nodiscard]] bool established() const override { return established_; }

  private:
    /// Interprets the result of an unsuccessful call. Returns nothing if it only needs more input.
    [[nodiscard]] std::optional<std::string> ending(int result) const {
        const int error = ::SSL_get_error(ssl_.get(), result);
        if (error == SSL_ERROR_WANT_READ) {
            return std::nullopt;
        }
        if (error == SSL_ERROR_ZERO_RETURN) {
            return "";
        }
        const std::string reason = take_error();
        const long verdict = ::SSL_get_verify_result(ssl_.get());
        return verdict == X509_V_OK ? fmt::format("TLS: {}", reason)
                                    : fmt::format("TLS: its certificate is not trusted ({})",
                                                  ::X509_verify_cert_error_string(verdict));
    }

    void drain(std::string& out) {
        BIO* pending = ::SSL_get_wbio(ssl_.get());
        if (const std::size_t size = ::BIO_ctrl_pending(pending); size > 0) {
            out.resize(out.size() + size);
            ::BIO_read(pending, &out[out.size() - size], static_cast<int>(size));
        }
    }

    Owned<SSL, ::SSL_free> ssl_;
    bool established_ = false;
};

void require_file(int result, std::string_view what, const std::string& path) {
    if (result != 1) {
        throw std::runtime_error(fmt::format(
            "cannot use '{}' for TLS: {}; name a PEM file with {}", path, take_error(), what));
    }
}

class OpenSslContext final : public TlsContext {
  public:
    explicit OpenSslContext(const TlsFiles& files)
        : context_(owned<::SSL_CTX_free>(::SSL_CTX_new(::TLS_method()))) {
        SSL_CTX* context = context_.get();
        ::ERR_clear_error();
        SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
        // The chain is the one in the file, whichever authorities this end trusts.
        SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
        // Without resumption, every connection proves its certificate.
        ::SSL_CTX_set_num_tickets(context, 0);
        ::SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
        // An intermediate CA is an anchor too. Requiring its root would admit the root's other
        // certificates. The flag is on the store, so that `trusts` agrees with handshakes.
        ::X509_STORE_set_flags(::SSL_CTX_get_cert_store(context), X509_V_FLAG_PARTIAL_CHAIN);
        // OpenSSL would otherwise wait for a password on the terminal.
        ::SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return 0; });
        require_file(::SSL_CTX_load_verify_locations(context, files.ca.c_str(), nullptr),
                     "the CA's certificate",
                     files.ca);
        require_file(::SSL_CTX_use_certificate_chain_file(context, files.certificate.c_str()),
                     "this program's certificate",
                     files.certificate);
        const std::string_view key = "the certificate's private key, without a password";
        require_file(::SSL_CTX_use_PrivateKey_file(context, files.key.c_str(), SSL_FILETYPE_PEM),
                     key,
                     files.key);
        require_file(::SSL_CTX_check_private_key(context), key, files.key);
    }

    [[nodiscard]] std::unique_ptr<TlsSession> open(Side side) const override {
        return std::make_unique<OpenSslSession>(context_.get(), side);
    }

    [[nodiscard]] bool trusts(const std::string& path) const override {
        const Owned<BIO, ::BIO_free> file(::BIO_new_file(path.c_str(), "r"));
        X509_STORE* store = ::SSL_CTX_get_cert_store(context_.get());
        bool trusted = false;
        while (file && !trusted) {
            const Owned<X509, ::X509_free> certificate(
                ::PEM_read_bio_X509(file.get(), nullptr, nullptr, nullptr));
            if (!certificate) {
                break;
            }
            const auto check = owned<::X509_STORE_CTX_free>(::X509_STORE_CTX_new());
            trusted = ::X509_STORE_CTX_init(check.get(), store, certificate.get(), nullptr) == 1 &&
                      ::X509_verify_cert(check.get()) == 1;
        }
        ::ERR_clear_error();
        return trusted;
    }

  private:
    Owned<SSL_CTX, ::SSL_CTX_free> context_;
};

}  // namespace

bool tls_available() {
    return true;
}

std::shared_ptr<const TlsContext> load_tls(const std::optional<TlsFiles>& files) {
    return files ? std::make_shared<OpenSslContext>(*files) : nullptr;
}

#else

bool tls_available() {
    return false;
}

std::shared_ptr<const TlsContext> load_tls(const std::optional<TlsFiles>& files) {
    if (files) {
        throw std::runtime_error(
            "this build has no TLS; install OpenSSL's development package (libssl-dev) and build "
            "Squall again");
    }
    return nullptr;
}

#endif

}  // namespace squall::raft::net
