package dev.natsbroker.spring.client.dial;

import io.nats.client.Options;
import io.nats.client.impl.SSLContextFactory;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The builder that the properties and the customizers fill. It takes every URL that the Go client takes, and notices whether the application
 * decides by itself which servers to trust, which finished options do not tell. Used by one thread.
 */
public final class TrustTrackingBuilder extends Options.Builder {
    private boolean hasOwnContext;
    private boolean hasOwnFactory;
    private boolean trustsAll;

    /** Whether it was given a context, a factory of contexts, or {@code opentls}. */
    public boolean hasOwnTrust() {
        return hasOwnContext || hasOwnFactory || trustsAll;
    }

    @Override
    public Options.Builder servers(@Nullable String[] servers) {
        return super.servers(Arrays.stream(servers)
                .map(url -> url == null ? "" : ServerUrls.forClient(url))
                .toArray(String[]::new));
    }

    @Override
    public Options.Builder sslContext(@Nullable SSLContext context) {
        hasOwnContext = context != null;
        return super.sslContext(context);
    }

    @Override
    public Options.Builder sslContextFactory(@Nullable SSLContextFactory factory) {
        hasOwnFactory = factory != null;
        return super.sslContextFactory(factory);
    }

    @Override
    public Options.Builder opentls() throws NoSuchAlgorithmException {
        trustsAll = true;
        return super.opentls();
    }

    @Override
    public Options.Builder properties(Properties properties) {
        hasOwnFactory |= Options.getPropertyValue(properties, Options.PROP_SSL_CONTEXT_FACTORY_CLASS) != null;
        trustsAll |= Boolean.parseBoolean(Options.getPropertyValue(properties, Options.PROP_OPENTLS));
        return super.properties(properties);
    }
}
