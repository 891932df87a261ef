package dev.natsbroker.app.remote;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** Makes the JDK check that a server's certificate is for its host, which jnats does not ask for. Immutable. */
final class HostVerifyingTrust extends X509ExtendedTrustManager {

    private final X509ExtendedTrustManager authorities;

    private HostVerifyingTrust(X509ExtendedTrustManager authorities) {
        this.authorities = authorities;
    }

    /** A client's context from PEM texts; without authorities, it trusts those of the JDK. */
    static SSLContext context(@Nullable String authorities, @Nullable String certificate, @Nullable String key)
            throws GeneralSecurityException {
        var stores = new PemSslStoreBundle(
                PemSslStoreDetails.forCertificates(certificate).withPrivateKey(key),
                PemSslStoreDetails.forCertificates(authorities));
        SslManagerBundle managers = SslBundle.of(stores).getManagers();
        TrustManager trust = new HostVerifyingTrust((X509ExtendedTrustManager) managers.getTrustManagers()[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), new TrustManager[] {trust}, null);
        return context;
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        SSLSocket tls = (SSLSocket) socket;
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        tls.setSSLParameters(parameters);
        authorities.checkServerTrusted(chain, authType, tls);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        throw unsupported();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        throw unsupported();
    }

    private static CertificateException unsupported() {
        return new CertificateException("only servers on sockets can be verified");
    }
}
