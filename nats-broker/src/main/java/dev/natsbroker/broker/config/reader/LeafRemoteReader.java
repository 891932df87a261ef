package dev.natsbroker.broker.config.reader;

import static dev.natsbroker.broker.config.value.ConfigScalars.emptyToNull;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the servers that this one connects to as a leaf node. */
final class LeafRemoteReader {
    private static final Pattern SEED = Pattern.compile("SU[A-Z2-7]{56}");

    private final Problems problems;
    private final TlsReader tls;

    LeafRemoteReader(Problems problems, TlsReader tls) {
        this.problems = problems;
        this.tls = tls;
    }

    /**
     * Reads the enabled remotes; a disabled remote is validated and omitted.
     *
     * @param dialTimeout the default for remotes that set none
     */
    List<LeafRemoteOptions> readAll(ConfigValue list, @Nullable Duration dialTimeout) {
        List<ConfigValue> entries = list.arrayOrNull();
        if (entries == null) {
            throw list.error("Expected remotes field to be an array, got " + list.typeName());
        }
        List<LeafRemoteOptions> remotes = new ArrayList<>();
        Set<List<@Nullable Object>> known = new HashSet<>();
        for (ConfigValue entry : entries) {
            problems.guard(() -> {
                Draft draft = read(entry);
                if (draft.options == null) {
                    return;
                }
                LeafRemoteOptions remote = draft.options
                        .dialTimeout(draft.dialTimeout == null ? dialTimeout : draft.dialTimeout)
                        .build();
                if (!known.add(Arrays.asList(remote.urls(), remote.account(), remote.credentials(), remote.seed()))) {
                    throw entry.error("duplicate remote urls=" + remote.urls() + ", account="
                            + GoFormat.quote(
                                    remote.account() == null ? BrokerOptions.GLOBAL_ACCOUNT : remote.account()));
                }
                if (!draft.isDisabled) {
                    remotes.add(remote);
                }
            });
        }
        return remotes;
    }

    private Draft read(ConfigValue entry) {
        Map<String, ConfigValue> fields = entry.mapOrNull();
        if (fields == null) {
            throw entry.error("Expected remote leafnode entry to be a map, got " + GoFormat.text(entry));
        }
        List<ServerUrl> urls = new ArrayList<>();
        fields.forEach((key, value) -> problems.guard(() -> {
            switch (key.toLowerCase(Locale.ROOT)) {
                case "url" -> urls.add(url(value));
                case "urls" -> value.array().forEach(each -> problems.guard(() -> urls.add(url(each))));
                default -> {}
            }
        }));
        Draft draft = new Draft();
        if (urls.isEmpty()) {
            boolean isGiven = fields.keySet().stream()
                    .anyMatch(key -> key.toLowerCase(Locale.ROOT).startsWith("url"));
            if (isGiven) {
                return draft; // their errors are already reported
            }
            throw entry.error("a leaf node remote needs a url: use nats-leaf://host:port");
        }
        LeafRemoteOptions.Builder options = LeafRemoteOptions.builder(urls);
        draft.options = options;
        fields.forEach((key, value) -> problems.guard(() -> field(draft, options, key, value)));
        return draft;
    }

    private static ServerUrl url(ConfigValue value) {
        ServerUrl url = ClusterReader.url("leafnode", value);
        if (url.port() != 0) {
            return url;
        }
        int ofWebSocket = url.scheme().equals("ws") ? 80 : 443;
        return url.withPort(url.isWebSocket() ? ofWebSocket : LeafNodeOptions.DEFAULT_PORT);
    }

    private void field(Draft draft, LeafRemoteOptions.Builder options, String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "url", "urls" -> {} // already read
            case "account", "local" -> options.account(emptyToNull(value.string()));
            case "creds", "credentials" -> options.credentials(ConfigScalars.path(value));
            case "nkey", "seed" -> options.seed(seed(value));
            case "tls" -> options.tls(tls.readForRemote(value));
            case "hub" -> options.hub(value.bool());
            case "deny_imports", "deny_import" -> options.denyImports(PermissionsReader.subjects(value, false));
            case "deny_exports", "deny_export" -> options.denyExports(PermissionsReader.subjects(value, false));
            case "no_randomize", "dont_randomize" -> options.shuffles(!value.bool());
            case "isolate_leafnode_interest", "isolate" -> options.isolates(value.bool());
            case "request_isolation" -> options.requestsIsolation(value.bool());
            case "ignore_discovered_servers" -> options.ignoresDiscovered(value.bool());
            case "disabled" -> draft.isDisabled = value.bool();
            case "dial_timeout" -> draft.dialTimeout = ConfigScalars.positiveDuration(key, value, problems);
            case "first_info_timeout" -> options.firstInfoTimeout(ConfigScalars.positiveDuration(key, value, problems));
            case "compression" -> options.compression(CompressionReader.ofLeafNodes(value, problems));
            case "ws_compress", "ws_compression" ->
                problems.withoutEffect(key, value, "the connection is compressed with S2, as compression says");
            case "ws_no_masking" -> problems.withoutEffect(key, value, "frames to the hub are always masked");
            case "jetstream_cluster_migrate", "js_cluster_migrate" ->
                problems.withoutEffect(key, value, "streams keep their leader when its connection to the hub is lost");
            case "proxy" -> options.proxy(new HttpProxyReader(problems).read(value));
            default -> problems.unknownField(key, value);
        }
    }

    private static String seed(ConfigValue value) {
        if (!SEED.matcher(value.string()).matches()) {
            throw value.error(
                    "Remote leafnode nkey is not a valid seed of a user: it begins with SU and has 58 characters");
        }
        return value.string();
    }

    /** Mutable state of the remote being parsed. */
    private static final class Draft {
        private LeafRemoteOptions.@Nullable Builder options;
        private boolean isDisabled;
        private @Nullable Duration dialTimeout;
    }
}
