package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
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
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .serverName(serverName)
                .clientAdvertise(clientAdvertise)
                .tags(tags)
                .metadata(metadata)
                .featureFlags(featureFlags);
    }

    /** Builds {@link IdentityOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder serverName(@Nullable String serverName) {
            return with(ServerKeys.NAME, serverName);
        }

        public Builder clientAdvertise(@Nullable String clientAdvertise) {
            return with(ServerKeys.CLIENT_ADVERTISE, clientAdvertise);
        }

        public Builder tags(List<String> tags) {
            return with(ServerKeys.TAGS, tags);
        }

        public Builder metadata(Map<String, String> metadata) {
            return with(ServerKeys.METADATA, metadata);
        }

        public Builder featureFlags(Map<String, Boolean> featureFlags) {
            return with(ServerKeys.FEATURE_FLAGS, featureFlags);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public IdentityOptions build() {
            return new IdentityOptions(
                    get(ServerKeys.NAME),
                    get(ServerKeys.CLIENT_ADVERTISE),
                    get(ServerKeys.TAGS),
                    get(ServerKeys.METADATA),
                    get(ServerKeys.FEATURE_FLAGS));
        }
    }
}
