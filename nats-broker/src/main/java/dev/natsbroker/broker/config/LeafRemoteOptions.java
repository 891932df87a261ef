package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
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

    /** Connects to {@code urls} with the default account. */
    public static LeafRemoteOptions of(ServerUrl... urls) {
        return builder(List.of(urls)).build();
    }

    /** A builder for a connection to {@code urls}. */
    public static Builder builder(List<ServerUrl> urls) {
        return new Builder(new OptionValues().set(LeafRemoteKeys.URLS, urls));
    }

    /** Returns a copy with the given TLS options; null for none. */
    public LeafRemoteOptions withTls(@Nullable TlsOptions newTls) {
        return toBuilder().tls(newTls).build();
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
        TlsOptions withoutKeys =
                tls == null ? null : tls.toBuilder().keyMaterial(null).build();
        return toBuilder()
                .tls(withoutKeys)
                .compression(CompressionOptions.of(CompressionMode.OFF))
                .build();
    }

    Builder toBuilder() {
        return builder(urls)
                .account(account)
                .credentials(credentials)
                .seed(seed)
                .tls(tls)
                .hub(hub)
                .denyImports(denyImports)
                .denyExports(denyExports)
                .shuffles(shuffles)
                .isolates(isolates)
                .requestsIsolation(requestsIsolation)
                .ignoresDiscovered(ignoresDiscovered)
                .dialTimeout(dialTimeout)
                .firstInfoTimeout(firstInfoTimeout)
                .compression(compression)
                .proxy(proxy);
    }

    /** Omits the seed. */
    @Override
    public String toString() {
        return "LeafRemoteOptions[urls=" + urls + ", account=" + account + ", hub=" + hub + "]";
    }

    /** Builds {@link LeafRemoteOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder account(@Nullable String account) {
            return with(LeafRemoteKeys.ACCOUNT, account);
        }

        public Builder credentials(@Nullable Path credentials) {
            return with(LeafRemoteKeys.CREDENTIALS, credentials);
        }

        public Builder seed(@Nullable String seed) {
            return with(LeafRemoteKeys.SEED, seed);
        }

        public Builder tls(@Nullable TlsOptions tls) {
            return with(LeafRemoteKeys.TLS, tls);
        }

        public Builder hub(boolean hub) {
            return with(LeafRemoteKeys.HUB, hub);
        }

        public Builder denyImports(List<String> denyImports) {
            return with(LeafRemoteKeys.DENY_IMPORTS, denyImports);
        }

        public Builder denyExports(List<String> denyExports) {
            return with(LeafRemoteKeys.DENY_EXPORTS, denyExports);
        }

        public Builder shuffles(boolean shuffles) {
            return with(LeafRemoteKeys.NO_RANDOMIZE, !shuffles);
        }

        public Builder isolates(boolean isolates) {
            return with(LeafRemoteKeys.ISOLATE, isolates);
        }

        public Builder requestsIsolation(boolean requestsIsolation) {
            return with(LeafRemoteKeys.REQUEST_ISOLATION, requestsIsolation);
        }

        public Builder ignoresDiscovered(boolean ignoresDiscovered) {
            return with(LeafRemoteKeys.IGNORE_DISCOVERED, ignoresDiscovered);
        }

        public Builder dialTimeout(@Nullable Duration dialTimeout) {
            return with(LeafRemoteKeys.DIAL_TIMEOUT, dialTimeout);
        }

        public Builder firstInfoTimeout(@Nullable Duration firstInfoTimeout) {
            return with(LeafRemoteKeys.FIRST_INFO_TIMEOUT, firstInfoTimeout);
        }

        public Builder compression(CompressionOptions compression) {
            return with(LeafRemoteKeys.COMPRESSION, compression);
        }

        public Builder proxy(@Nullable HttpProxyOptions proxy) {
            return with(LeafRemoteKeys.PROXY, proxy);
        }

        /** Builds the options; throws {@link IllegalArgumentException} if there is no URL. */
        public LeafRemoteOptions build() {
            return new LeafRemoteOptions(
                    get(LeafRemoteKeys.URLS),
                    get(LeafRemoteKeys.ACCOUNT),
                    get(LeafRemoteKeys.CREDENTIALS),
                    get(LeafRemoteKeys.SEED),
                    get(LeafRemoteKeys.TLS),
                    get(LeafRemoteKeys.HUB),
                    get(LeafRemoteKeys.DENY_IMPORTS),
                    get(LeafRemoteKeys.DENY_EXPORTS),
                    !get(LeafRemoteKeys.NO_RANDOMIZE),
                    get(LeafRemoteKeys.ISOLATE),
                    get(LeafRemoteKeys.REQUEST_ISOLATION),
                    get(LeafRemoteKeys.IGNORE_DISCOVERED),
                    get(LeafRemoteKeys.DIAL_TIMEOUT),
                    get(LeafRemoteKeys.FIRST_INFO_TIMEOUT),
                    get(LeafRemoteKeys.COMPRESSION),
                    get(LeafRemoteKeys.PROXY));
        }
    }
}
