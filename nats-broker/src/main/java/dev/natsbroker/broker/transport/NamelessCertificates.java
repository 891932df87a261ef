package dev.natsbroker.broker.transport;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.NoSuchProviderException;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXParameters;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import org.apiguardian.api.API;

/**
 * Lets this JVM parse certificates with an empty subject whose alternative names are not marked critical, which service meshes and
 * cert-manager issue to clients. The JDK rejects them during the handshake, where only a security provider can intervene.
 *
 * <p>Such a certificate is parsed as if it had the critical flag. Its signature covers the bytes without the flag, so client certificates are
 * verified with {@link UnmarkedSignature}.
 */
@API(status = API.Status.STABLE)
public final class NamelessCertificates {
    private static final String READER = "NatsBrokerCertificates";

    private NamelessCertificates() {}

    /** Enables such certificates for the whole JVM. Idempotent. */
    public static void allow() {
        if (Security.getProvider(READER) == null) {
            Security.addProvider(new UnmarkedSignature.Source());
            Security.insertProviderAt(new Reader(), 1);
        }
    }

    /**
     * The bytes of a certificate as originally issued.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static byte[] issuedBytes(X509Certificate certificate) throws CertificateEncodingException {
        byte[] read = certificate.getEncoded();
        return certificate.getSubjectX500Principal().getName().isEmpty() ? CriticalName.removeFrom(read) : read;
    }

    /** Undoes {@link #allow}. */
    static void disallow() {
        Security.removeProvider(READER);
        Security.removeProvider(UnmarkedSignature.PROVIDER);
    }

    /** A trust manager factory for these CAs that behaves like the JDK's, but also accepts such certificates if they can be parsed. */
    static TrustManagerFactory trust(List<X509Certificate> authorities) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry(Integer.toString(store.size()), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            if (Security.getProvider(UnmarkedSignature.PROVIDER) == null) {
                factory.init(store);
            } else {
                PKIXBuilderParameters parameters = new PKIXBuilderParameters(store, new X509CertSelector());
                parameters.setRevocationEnabled(false); // the same as the default without parameters
                accept(parameters);
                factory.init(new CertPathTrustManagerParameters(parameters));
            }
            return factory;
        } catch (GeneralSecurityException | IOException e) {
            throw new TlsSetupException("The CA certificates cannot be used: " + e.getMessage(), e);
        }
    }

    /** Configures chain validation to accept such certificates if they can be parsed. */
    static void accept(PKIXParameters parameters) {
        if (Security.getProvider(UnmarkedSignature.PROVIDER) != null) {
            parameters.setSigProvider(UnmarkedSignature.PROVIDER);
        }
    }

    private static final class Reader extends Provider {
        private static final long serialVersionUID = 1L;

        Reader() {
            super(READER, "1", "reads certificates whose only name is not marked critical");
            putService(new Service(this, "CertificateFactory", "X.509", Factory.class.getName(), null, null) {
                @Override
                public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
                    try {
                        return new Factory(CertificateFactory.getInstance("X.509", "SUN"));
                    } catch (CertificateException | NoSuchProviderException e) {
                        throw new NoSuchAlgorithmException("The JDK cannot read certificates", e);
                    }
                }
            });
        }
    }

    /** Delegates to the JDK's factory, and retries a rejected certificate with the critical flag added. */
    private static final class Factory extends CertificateFactorySpi {
        private final CertificateFactory jdk;

        Factory(CertificateFactory jdk) {
            this.jdk = jdk;
        }

        @Override
        public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
            in.mark(Integer.MAX_VALUE);
            try {
                return jdk.generateCertificate(in);
            } catch (CertificateException refused) {
                byte[] marked = in.markSupported() ? CriticalName.addTo(again(in)) : null;
                if (marked == null) {
                    throw refused;
                }
                return jdk.generateCertificate(new ByteArrayInputStream(marked));
            }
        }

        private static byte[] again(InputStream in) {
            try {
                in.reset();
                return in.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Collection<? extends Certificate> engineGenerateCertificates(InputStream in)
                throws CertificateException {
            return jdk.generateCertificates(in);
        }

        @Override
        public CRL engineGenerateCRL(InputStream in) throws CRLException {
            return jdk.generateCRL(in);
        }

        @Override
        public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
            return jdk.generateCRLs(in);
        }

        @Override
        public CertPath engineGenerateCertPath(InputStream in) throws CertificateException {
            return jdk.generateCertPath(in);
        }

        @Override
        public CertPath engineGenerateCertPath(InputStream in, String encoding) throws CertificateException {
            return jdk.generateCertPath(in, encoding);
        }

        @Override
        public CertPath engineGenerateCertPath(List<? extends Certificate> certificates) throws CertificateException {
            return jdk.generateCertPath(certificates);
        }

        @Override
        public Iterator<String> engineGetCertPathEncodings() {
            return jdk.getCertPathEncodings();
        }
    }
}
