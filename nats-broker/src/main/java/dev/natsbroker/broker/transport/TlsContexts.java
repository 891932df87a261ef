package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.TlsKeyMaterial;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.TlsVersion;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Creates Netty's TLS contexts from the options. Each method throws {@link TlsSetupException} if the provider rejects them. */
final class TlsContexts {
    /**
     * The session resumption timeout in seconds if client certificates are required; the shortest possible value. The JDK does not recheck the
     * certificate of a resumed session, and a client with a renewed certificate should present the new one. TLS 1.2 tickets outlive this
     * timeout, so {@link PeerCheck} rejects expired certificates.
     */
    private static final long VERIFIED_SESSION_SECONDS = 1;

    private TlsContexts() {}

    /**
     * A server context of BoringSSL, which does not request client certificates. The garbage collector frees it, because connections may
     * start their handshake after a reload has replaced it.
     */
    static SslContext nativeServer(TlsOptions options, TlsCredentials credentials, @Nullable KeyExchangeGroups groups) {
        // Without the cache, each handshake would encode and parse the certificates and the key.
        SslContextBuilder builder = SslContextBuilder.forServer(new OpenSslCachingX509KeyManagerFactory(
                        new KeyManagerFactoryWrapper(new TlsKeyManager(credentials.pairs()))))
                .sslProvider(SslProvider.OPENSSL)
                .trustManager(noAuthorities())
                .option(OpenSslContextOption.USE_TASKS, false);
        if (groups != null) {
            builder.option(OpenSslContextOption.GROUPS, groups.nativeNames());
        }
        SslContext context = build(builder, options);
        // Without keys, BoringSSL generates and rotates its own. Netty would leave session tickets disabled.
        ((OpenSslSessionContext) context.sessionContext()).setTicketKeys();
        return context;
    }

    /** @param verify whether clients must present a certificate */
    static SslContext jdkServer(TlsOptions options, TlsCredentials credentials, boolean verify) {
        TlsKeyMaterial material = options.keyMaterial();
        SslContextBuilder builder = material != null
                ? SslContextBuilder.forServer(material.keys())
                : SslContextBuilder.forServer(new TlsKeyManager(credentials.pairs()));
        if (verify) {
            trust(options, credentials, builder);
            builder.clientAuth(ClientAuth.REQUIRE).sessionTimeout(VERIFIED_SESSION_SECONDS);
        } else {
            builder.trustManager(noAuthorities());
        }
        builder.sslProvider(SslProvider.JDK);
        return Stapling.withSwitch(Stapling.isUsed(credentials, options.stapling()), () -> build(builder, options));
    }

    /** A client context, which presents a certificate if there is one. */
    static SslContext jdkClient(TlsOptions options, TlsCredentials credentials) {
        SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        TlsKeyMaterial material = options.keyMaterial();
        if (material != null) {
            builder.keyManager(material.keys());
        } else if (!credentials.pairs().isEmpty()) {
            builder.keyManager(new TlsKeyManager(credentials.pairs()));
        }
        trust(options, credentials, builder);
        if (options.insecure()) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE).endpointIdentificationAlgorithm(null);
        }
        return build(builder, options);
    }

    private static void trust(TlsOptions options, TlsCredentials credentials, SslContextBuilder builder) {
        TlsKeyMaterial material = options.keyMaterial();
        if (material != null && material.trust() != null) {
            builder.trustManager(material.trust());
        } else if (!credentials.authorities().isEmpty()) {
            builder.trustManager(NamelessCertificates.trust(credentials.authorities()));
        }
    }

    /** Saves a server that verifies nobody from parsing the system's CA certificates. */
    private static TrustManagerFactory noAuthorities() {
        try {
            KeyStore empty = KeyStore.getInstance("PKCS12");
            empty.load(null, null);
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(empty);
            return factory;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("The JDK has no TLS", e);
        }
    }

    private static SslContext build(SslContextBuilder builder, TlsOptions options) {
        try {
            return builder.protocols(protocols(options.minVersion()))
                    .ciphers(CipherSuites.of(options))
                    .build();
        } catch (SSLException e) {
            throw new TlsSetupException("TLS cannot be used with these options: " + e.getMessage(), e);
        }
    }

    private static List<String> protocols(TlsVersion minimum) {
        return minimum == TlsVersion.TLS_1_3 ? List.of("TLSv1.3") : List.of("TLSv1.3", "TLSv1.2");
    }
}
