#include "harness/drivers/process/service/tls.hpp"

#include "harness/support/failure.hpp"

#ifdef SQUALL_HAS_TLS
#include <boost/asio/ssl.hpp>
#include <boost/asio/write.hpp>
#include <fmt/format.h>
#endif

namespace squall::harness::process {

#ifdef SQUALL_HAS_TLS

namespace {

namespace ssl = boost::asio::ssl;

class OpenSslSession final : public TlsSession {
  public:
    OpenSslSession(boost::asio::ip::tcp::socket& socket,
                   ssl::context& context,
                   std::string server_name)
        : stream_(socket, context) {
        if (!server_name.empty()) {
            SSL* native = stream_.native_handle();
            ::SSL_ctrl(native,
                       SSL_CTRL_SET_TLSEXT_HOSTNAME,
                       TLSEXT_NAMETYPE_host_name,
                       server_name.data());
            ::SSL_set1_host(native, server_name.c_str());
        }
    }

    void handshake(Done done) override {
        stream_.async_handshake(
            ssl::stream_base::client,
            [done = std::move(done)](const boost::system::error_code& error) { done(error, 0); });
    }

    /// Many servers close the connection without notice, which ends a body as it does over TCP.
    void read_some(boost::asio::mutable_buffer buffer, Done done) override {
        stream_.async_read_some(
            buffer,
            [done = std::move(done)](const boost::system::error_code& error, std::size_t size) {
                done(error == ssl::error::stream_truncated ? boost::asio::error::eof : error, size);
            });
    }

    void write(std::string bytes, Done done) override {
        written_ = std::move(bytes);
        boost::asio::async_write(stream_, boost::asio::buffer(written_), std::move(done));
    }

  private:
    ssl::stream<boost::asio::ip::tcp::socket&> stream_;
    std::string written_;
};

}  // namespace

struct TlsContext::Loaded {
    ssl::context context{ssl::context::tls_client};
};

TlsContext::TlsContext(services::Tls settings) : settings_(std::move(settings)) {}

std::unique_ptr<TlsSession> TlsContext::open(boost::asio::ip::tcp::socket& socket) {
    if (!loaded_) {
        auto loaded = std::make_shared<Loaded>();
        ssl::context& context = loaded->context;
        boost::system::error_code error;
        const auto require = [&error](const char* field, const std::string& path) {
            if (error) {
                throw Failure(fmt::format("client.tls.{}: cannot use {}: {}; name a PEM file",
                                          field,
                                          path,
                                          error.message()));
            }
        };
        if (!settings_.ca.empty()) {
            context.set_verify_mode(ssl::verify_peer);
            // The CA may be an intermediate one.
            ::X509_STORE_set_flags(::SSL_CTX_get_cert_store(context.native_handle()),
                                   X509_V_FLAG_PARTIAL_CHAIN);
            context.load_verify_file(settings_.ca, error);
            require("ca", settings_.ca);
        }
        if (!settings_.certificate.empty()) {
            // OpenSSL would ask the terminal for the password of an encrypted key.
            context.set_password_callback([](std::size_t, auto) { return std::string(); });
            context.use_certificate_chain_file(settings_.certificate, error);
            require("certificate", settings_.certificate);
            context.use_private_key_file(settings_.key, ssl::context::pem, error);
            require("key", settings_.key);
        }
        loaded_ = std::move(loaded);
    }
    return std::make_unique<OpenSslSession>(socket, loaded_->context, settings_.server_name);
}

#else

TlsContext::TlsContext(services::Tls settings) : settings_(std::move(settings)) {
    throw Failure(
        "client.protocol: this Squall was built without OpenSSL; install libssl-dev, and build it "
        "again");
}

std::unique_ptr<TlsSession> TlsContext::open(boost::asio::ip::tcp::socket& /*socket*/) {
    return nullptr;
}

#endif

}  // namespace squall::harness::process
