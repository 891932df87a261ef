package dev.natsbroker.broker.config;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The identity that this server reports in INFO and in monitoring.
 *
 * @param serverName name of the server; null for its generated id
 * @param clientAdvertise {@code host[:port]} advertised to clients instead of the listen address
 * @param tags labels, lower case
 * @param metadata arbitrary key-value pairs
 * @param featureFlags feature flags by name
 */
public record IdentityOptions(
        @Nullable String serverName,
        @Nullable String clientAdvertise,
        List<String> tags,
        Map<String, String> metadata,
        Map<String, Boolean> featureFlags) {

    private static final String JETSTREAM_ACK_V2 = "js_ack_fc_v2";

    /** The feature flags of nats-server with their defaults. Only {@value #JETSTREAM_ACK_V2} can be changed here. */
    private static final Map<String, Boolean> FLAGS = Map.of(
            JETSTREAM_ACK_V2,
            false,
            "js_api_reply_v2",
            false,
            "js_raft_delete_range",
            true,
            "js_snapshot_sources",
            false);

    /** Validates the ranges and copies the collections. */
    public IdentityOptions {
        tags = List.copyOf(tags);
        metadata = Collections.unmodifiableMap(new LinkedHashMap<>(metadata));
        featureFlags = Collections.unmodifiableMap(new LinkedHashMap<>(featureFlags));
        if (serverName != null && (serverName.isBlank() || serverName.indexOf(' ') >= 0)) {
            throw new IllegalArgumentException(
                    "server name '" + serverName + "' must be one word without spaces; choose another server_name");
        }
    }

    /** Whether JetStream ack and flow control subjects include the domain and the account: feature flag {@code js_ack_fc_v2}, off by default. */
    public boolean jetStreamAckV2() {
        return featureFlags.getOrDefault(JETSTREAM_ACK_V2, false);
    }

    /** The effective values of all feature flags that clients may query, by name. */
    public Map<String, Boolean> featureFlagsInForce() {
        Map<String, Boolean> flags = new TreeMap<>(FLAGS);
        flags.put(JETSTREAM_ACK_V2, jetStreamAckV2());
        return flags;
    }

    /** The configured feature flags that have no effect here, by name. */
    public List<String> unsupportedFeatureFlags() {
        Map<String, Boolean> inForce = featureFlagsInForce();
        return featureFlags.entrySet().stream()
                .filter(flag -> !flag.getValue().equals(inForce.get(flag.getKey())))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Returns the default options. */
    public static IdentityOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.serverName = serverName;
        builder.clientAdvertise = clientAdvertise;
        builder.tags = tags;
        builder.metadata = metadata;
        builder.featureFlags = featureFlags;
        return builder;
    }

    /** Builds {@link IdentityOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private @Nullable String serverName;
        private @Nullable String clientAdvertise;
        private List<String> tags = List.of();
        private Map<String, String> metadata = Map.of();
        private Map<String, Boolean> featureFlags = Map.of();

        private Builder() {}

        public Builder serverName(@Nullable String serverName) {
            this.serverName = serverName;
            return this;
        }

        public Builder clientAdvertise(@Nullable String clientAdvertise) {
            this.clientAdvertise = clientAdvertise;
            return this;
        }

        public Builder tags(List<String> tags) {
            this.tags = tags;
            return this;
        }

        public Builder metadata(Map<String, String> metadata) {
            this.metadata = metadata;
            return this;
        }

        public Builder featureFlags(Map<String, Boolean> featureFlags) {
            this.featureFlags = featureFlags;
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public IdentityOptions build() {
            return new IdentityOptions(serverName, clientAdvertise, tags, metadata, featureFlags);
        }
    }
}
