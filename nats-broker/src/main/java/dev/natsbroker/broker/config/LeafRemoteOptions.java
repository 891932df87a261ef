package dev.natsbroker.broker.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * A remote server or cluster that this server connects to as a leaf node.
 *
 * @param urls the URLs of the remote, tried in turn
 * @param account the local account that the connection is bound to; null for the default account
 * @param credentials a file with a user's JWT and seed; null for none
 * @param seed the seed of the NKey that this server authenticates with; null for none
 * @param tls TLS of the connection; null for none, unless the other server requires it
 * @param hub whether this server acts as the hub although it initiates the connection
 * @param denyImports subjects that are not imported from the remote
 * @param denyExports subjects that are not exported to the remote
 * @param shuffles whether the URLs are tried in random order
 * @param isolates whether the interest of this server's other leaf nodes is withheld from the remote
 * @param requestsIsolation whether the remote is requested to withhold the interest of its other leaf nodes
 * @param ignoresDiscovered whether only {@code urls} are tried, ignoring discovered servers
 * @param dialTimeout the timeout of one connection attempt; null for one second
 * @param firstInfoTimeout the timeout for the remote's first INFO, before the authentication timeout starts; null for no extra time
 * @param compression the compression of the connection
 * @param proxy the HTTP proxy to connect through; null for none
 */
public record LeafRemoteOptions(
        List<ServerUrl> urls,
        @Nullable String account,
        @Nullable Path credentials,
        @Nullable String seed,
        @Nullable TlsOptions tls,
        boolean hub,
        List<String> denyImports,
        List<String> denyExports,
        boolean shuffles,
        boolean isolates,
        boolean requestsIsolation,
        boolean ignoresDiscovered,
        @Nullable Duration dialTimeout,
        @Nullable Duration firstInfoTimeout,
        CompressionOptions compression,
        @Nullable HttpProxyOptions proxy) {

    /** Copies the lists. */
    public LeafRemoteOptions {
        urls = List.copyOf(urls);
        denyImports = List.copyOf(denyImports);
        denyExports = List.copyOf(denyExports);
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("a leaf node remote needs a url: use nats-leaf://host:port");
        }
    }

    /** Creates options from the components of version 0.2.0, with defaults for the rest. */
    public LeafRemoteOptions(
            List<ServerUrl> urls,
            @Nullable String account,
            @Nullable Path credentials,
            @Nullable String seed,
            @Nullable TlsOptions tls,
            boolean hub,
            List<String> denyImports,
            List<String> denyExports,
            boolean shuffles,
            boolean isolates,
            boolean requestsIsolation,
            boolean ignoresDiscovered) {
        this(
                urls,
                account,
                credentials,
                seed,
                tls,
                hub,
                denyImports,
                denyExports,
                shuffles,
                isolates,
                requestsIsolation,
                ignoresDiscovered,
                null,
                null,
                CompressionOptions.of(CompressionMode.S2_AUTO),
                null);
    }

    /** Connects to {@code urls} with the default account. */
    public static LeafRemoteOptions of(ServerUrl... urls) {
        return builder(List.of(urls)).build();
    }

    /** A builder for a connection to {@code urls}. */
    public static Builder builder(List<ServerUrl> urls) {
        return new Builder(urls);
    }

    /** Returns a copy with the given TLS options; null for none. */
    public LeafRemoteOptions withTls(@Nullable TlsOptions newTls) {
        return with(newTls, compression);
    }

    /**
     * Whether a connection that was opened with these options may stay open with {@code other}: they differ at most in compression, and in
     * key material that was renewed.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public boolean connectsLike(LeafRemoteOptions other) {
        return withoutRenewable().equals(other.withoutRenewable());
    }

    private LeafRemoteOptions withoutRenewable() {
        return with(
                tls == null ? null : tls.toBuilder().keyMaterial(null).build(),
                CompressionOptions.of(CompressionMode.OFF));
    }

    private LeafRemoteOptions with(@Nullable TlsOptions newTls, CompressionOptions newCompression) {
        return new LeafRemoteOptions(
                urls,
                account,
                credentials,
                seed,
                newTls,
                hub,
                denyImports,
                denyExports,
                shuffles,
                isolates,
                requestsIsolation,
                ignoresDiscovered,
                dialTimeout,
                firstInfoTimeout,
                newCompression,
                proxy);
    }

    /** Omits the seed. */
    @Override
    public String toString() {
        return "LeafRemoteOptions[urls=" + urls + ", account=" + account + ", hub=" + hub + "]";
    }

    /** Builds {@link LeafRemoteOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private final List<ServerUrl> urls;
        private @Nullable String account;
        private @Nullable Path credentials;
        private @Nullable String seed;
        private @Nullable TlsOptions tls;
        private boolean hub;
        private List<String> denyImports = List.of();
        private List<String> denyExports = List.of();
        private boolean shuffles = true;
        private boolean isolates;
        private boolean requestsIsolation;
        private boolean ignoresDiscovered;
        private @Nullable Duration dialTimeout;
        private @Nullable Duration firstInfoTimeout;
        private CompressionOptions compression = CompressionOptions.of(CompressionMode.S2_AUTO);
        private @Nullable HttpProxyOptions proxy;

        private Builder(List<ServerUrl> urls) {
            this.urls = urls;
        }

        public Builder account(@Nullable String account) {
            this.account = account;
            return this;
        }

        public Builder credentials(@Nullable Path credentials) {
            this.credentials = credentials;
            return this;
        }

        public Builder seed(@Nullable String seed) {
            this.seed = seed;
            return this;
        }

        public Builder tls(@Nullable TlsOptions tls) {
            this.tls = tls;
            return this;
        }

        public Builder hub(boolean hub) {
            this.hub = hub;
            return this;
        }

        public Builder denyImports(List<String> denyImports) {
            this.denyImports = denyImports;
            return this;
        }

        public Builder denyExports(List<String> denyExports) {
            this.denyExports = denyExports;
            return this;
        }

        public Builder shuffles(boolean shuffles) {
            this.shuffles = shuffles;
            return this;
        }

        public Builder isolates(boolean isolates) {
            this.isolates = isolates;
            return this;
        }

        public Builder requestsIsolation(boolean requestsIsolation) {
            this.requestsIsolation = requestsIsolation;
            return this;
        }

        public Builder ignoresDiscovered(boolean ignoresDiscovered) {
            this.ignoresDiscovered = ignoresDiscovered;
            return this;
        }

        public Builder dialTimeout(@Nullable Duration dialTimeout) {
            this.dialTimeout = dialTimeout;
            return this;
        }

        public Builder firstInfoTimeout(@Nullable Duration firstInfoTimeout) {
            this.firstInfoTimeout = firstInfoTimeout;
            return this;
        }

        public Builder compression(CompressionOptions compression) {
            this.compression = compression;
            return this;
        }

        public Builder proxy(@Nullable HttpProxyOptions proxy) {
            this.proxy = proxy;
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} if there is no URL. */
        public LeafRemoteOptions build() {
            return new LeafRemoteOptions(
                    urls,
                    account,
                    credentials,
                    seed,
                    tls,
                    hub,
                    denyImports,
                    denyExports,
                    shuffles,
                    isolates,
                    requestsIsolation,
                    ignoresDiscovered,
                    dialTimeout,
                    firstInfoTimeout,
                    compression,
                    proxy);
        }
    }
}
