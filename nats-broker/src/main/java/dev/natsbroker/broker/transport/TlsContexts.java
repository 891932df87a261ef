package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.TlsKeyMaterial;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.TlsVersion;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import io.netty.handler.ssl.util.TrustManagerFactoryWrapper;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Creates Netty's TLS contexts from the options. Each method throws {@link TlsSetupException} if the provider rejects them. */
final class TlsContexts {
    /** How long a session with a client certificate may be resumed, so that a client soon presents a renewed one. */
    static final Duration VERIFIED_SESSION_LIFETIME = Duration.ofSeconds(1);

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

    /** Creates server contexts of BoringSSL that require client certificates. They share no sessions, and the caller releases them. */
    static Supplier<SslContext> nativeVerifyingServers(TlsOptions options, TlsCredentials credentials) {
        TrustManagerFactory trust = trustOf(options, credentials);
        KeyExchangeGroups groups = KeyExchangeGroups.of(options.curvePreferences());
        return () -> build(
                SslContextBuilder.forServer(new TlsKeyManager(credentials.pairs()))
                        .sslProvider(SslProvider.OPENSSL_REFCNT)
                        .trustManager(trust)
                        .clientAuth(ClientAuth.REQUIRE)
                        .option(OpenSslContextOption.GROUPS, groups == null ? null : groups.nativeNames()),
                options);
    }

    /** A server context of the JDK, which does not request client certificates. */
    static SslContext jdkServer(TlsOptions options, TlsCredentials credentials) {
        return jdkServer(options, credentials, noAuthorities().getTrustManagers(), ClientAuth.NONE);
    }

    /** Creates server contexts that verify client certificates. They share no sessions. */
    static Supplier<SslContext> verifyingServers(TlsOptions options, TlsCredentials credentials) {
        TrustManager[] trust = trustOf(options, credentials).getTrustManagers();
        return () -> {
            SslContext context = jdkServer(
                    options, credentials, trust, options.verifyOptional() ? ClientAuth.OPTIONAL : ClientAuth.REQUIRE);
            context.sessionContext().setSessionTimeout((int) VERIFIED_SESSION_LIFETIME.toSeconds());
            return context;
        };
    }

    /** Does without Netty's builder, which takes seconds to load Bouncy Castle before it makes its first server context of the JDK. */
    private static SslContext jdkServer(
            TlsOptions options, TlsCredentials credentials, TrustManager[] trust, ClientAuth clientAuth) {
        TlsKeyMaterial material = options.keyMaterial();
        KeyManager[] keys = material != null
                ? material.keys().getKeyManagers()
                : new KeyManager[] {new TlsKeyManager(credentials.pairs())};
        return new JdkSslContext(
                Stapling.withSwitch(Stapling.isUsed(credentials, options.stapling()), () -> jdkContext(keys, trust)),
                false,
                CipherSuites.of(options),
                IdentityCipherSuiteFilter.INSTANCE,
                ApplicationProtocolConfig.DISABLED,
                clientAuth,
                protocols(options.minVersion()).toArray(String[]::new),
                false);
    }

    private static SSLContext jdkContext(KeyManager[] keys, TrustManager[] trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw unusable(e);
        }
    }

    /** Creates client contexts, which present a certificate if there is one. They share no sessions. */
    static Supplier<SslContext> clients(TlsOptions options, TlsCredentials credentials, SslProvider provider) {
        TrustManagerFactory trust =
                options.insecure() ? InsecureTrustManagerFactory.INSTANCE : trustOf(options, credentials);
        return () -> {
            SslContextBuilder builder =
                    SslContextBuilder.forClient().sslProvider(provider).trustManager(trust);
            TlsKeyMaterial material = options.keyMaterial();
            if (material != null) {
                builder.keyManager(material.keys());
            } else if (!credentials.pairs().isEmpty()) {
                builder.keyManager(new TlsKeyManager(credentials.pairs()));
            }
            if (options.insecure()) {
                builder.endpointIdentificationAlgorithm(null);
            }
            return build(builder, options);
        };
    }

    /** An application's trust manager that is not extended stays as it is, because only then the JDK checks host names for it. */
    private static TrustManagerFactory trustOf(TlsOptions options, TlsCredentials credentials) {
        TlsKeyMaterial material = options.keyMaterial();
        TrustManagerFactory factory = material != null && material.trust() != null
                ? material.trust()
                : credentials.authorities().isEmpty()
                        ? PeerChains.systemTrust()
                        : NamelessCertificates.trust(credentials.authorities());
        TrustManager[] managers = factory.getTrustManagers();
        return managers.length == 1 && managers[0] instanceof X509ExtendedTrustManager extended
                ? new TrustManagerFactoryWrapper(new ExplainingTrustManager(extended))
                : factory;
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
            throw unusable(e);
        }
    }

    private static TlsSetupException unusable(Exception cause) {
        return new TlsSetupException("TLS cannot be used with these options: " + cause.getMessage(), cause);
    }

    private static List<String> protocols(TlsVersion minimum) {
        return minimum == TlsVersion.TLS_1_3 ? List.of("TLSv1.3") : List.of("TLSv1.3", "TLSv1.2");
    }
}
