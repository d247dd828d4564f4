#include "tests/raft/net/certificates.hpp"

#include <csignal>
#include <cstdlib>
#include <memory>

#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "raft/assert.hpp"
#include "raft/frame.hpp"
#include "raft/net/hello.hpp"

namespace squall::raft::net::test {

namespace {

using Key = std::shared_ptr<EVP_PKEY>;
using Certificate = std::shared_ptr<X509>;

[[nodiscard]] std::shared_ptr<BIO> pem_file(const std::string& path, const char* mode) {
    return {::BIO_new_file(path.c_str(), mode), ::BIO_free};
}

/// Writes `stem`.pem and `stem`.key. Without an issuer, the certificate is a self-signed CA.
void generate(const std::string& stem, X509* issuer, EVP_PKEY* issuer_key, int days, bool is_ca) {
    const std::shared_ptr<EVP_PKEY_CTX> generator(::EVP_PKEY_CTX_new_id(EVP_PKEY_ED25519, nullptr),
                                                  ::EVP_PKEY_CTX_free);
    EVP_PKEY* generated = nullptr;
    ASSERT(::EVP_PKEY_keygen_init(generator.get()) == 1);
    ASSERT(::EVP_PKEY_keygen(generator.get(), &generated) == 1);
    const Key key(generated, ::EVP_PKEY_free);
    const Certificate certificate(::X509_new(), ::X509_free);
    X509* x509 = certificate.get();
    constexpr long day_s = 86400;
    ::X509_set_version(x509, 2);
    ::X509_gmtime_adj(::X509_getm_notBefore(x509), -2 * day_s);
    ::X509_gmtime_adj(::X509_getm_notAfter(x509), days * day_s);
    // All roots have the same name, so that only their signatures tell them apart.
    const char* name = issuer == nullptr ? "authority" : is_ca ? "intermediate" : "program";
    ::X509_NAME_add_entry_by_txt(::X509_get_subject_name(x509),
                                 "CN",
                                 MBSTRING_ASC,
                                 reinterpret_cast<const unsigned char*>(name),
                                 -1,
                                 -1,
                                 0);
    ::X509_set_issuer_name(x509, ::X509_get_subject_name(issuer == nullptr ? x509 : issuer));
    ::X509_set_pubkey(x509, key.get());
    const std::shared_ptr<X509_EXTENSION> constraints(
        ::X509V3_EXT_conf_nid(
            nullptr, nullptr, NID_basic_constraints, is_ca ? "CA:TRUE" : "CA:FALSE"),
        ::X509_EXTENSION_free);
    ::X509_add_ext(x509, constraints.get(), -1);
    ASSERT(::X509_sign(x509, issuer == nullptr ? key.get() : issuer_key, nullptr) > 0);
    ::PEM_write_bio_X509(pem_file(stem + ".pem", "w").get(), x509);
    ::PEM_write_bio_PrivateKey(
        pem_file(stem + ".key", "w").get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr);
}

}  // namespace

Authority::Authority(const Authority* parent) {
    std::string name = std::filesystem::temp_directory_path() / "squall-tls-XXXXXX";
    ASSERT(::mkdtemp(name.data()) != nullptr);
    directory_ = name;
    if (parent == nullptr) {
        generate(directory_ / "ca", nullptr, nullptr, 1, true);
    } else {
        parent->sign(directory_ / "ca", 1, true);
    }
}

Authority::~Authority() {
    std::error_code ignored;
    std::filesystem::remove_all(directory_, ignored);
}

void Authority::sign(const std::string& stem, int days, bool is_ca) const {
    const Certificate own(::PEM_read_bio_X509(pem_file(ca(), "r").get(), nullptr, nullptr, nullptr),
                          ::X509_free);
    const Key key(::PEM_read_bio_PrivateKey(
                      pem_file(directory_ / "ca.key", "r").get(), nullptr, nullptr, nullptr),
                  ::EVP_PKEY_free);
    generate(stem, own.get(), key.get(), days, is_ca);
}

TlsFiles Authority::issue(const Authority& trusted, int days) {
    const std::string stem = directory_ / std::to_string(++issued_);
    sign(stem, days, false);
    return {trusted.ca(), stem + ".pem", stem + ".key"};
}

bool served_without_certificate(const Address& node, const std::string& request) {
    std::signal(SIGPIPE, SIG_IGN);
    const std::shared_ptr<SSL_CTX> context(::SSL_CTX_new(::TLS_client_method()), ::SSL_CTX_free);
    const std::shared_ptr<BIO> stream(::BIO_new_ssl_connect(context.get()), ::BIO_free_all);
    std::string address = to_string(node);
    ::BIO_ctrl(stream.get(), BIO_C_SET_CONNECT, 0, address.data());
    std::string frames;
    append_frame(frames, encode(Hello{DiallerRole::client, 0, no_node, no_node}));
    append_frame(frames, request);
    char first = 0;
    return ::BIO_write(stream.get(), frames.data(), static_cast<int>(frames.size())) > 0 &&
           ::BIO_read(stream.get(), &first, 1) == 1;
}

}  // namespace squall::raft::net::test
