package dev.natsbroker.broker.config.reader;

import static dev.natsbroker.broker.config.value.ConfigScalars.emptyToNull;

import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.LeafUser;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.PublishRate;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.NkeyText;
import dev.natsbroker.broker.config.value.Problems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the {@code leafnodes} block. */
final class LeafNodesReader {
    private static final Pattern VERSION = Pattern.compile("v?\\d+\\.\\d+\\.\\d+.*");

    private final Problems problems;
    private final PermissionsReader permissions;
    private final TlsReader tls;
    private final LeafRemoteReader remotes;
    private boolean hasSingleSecret;
    private @Nullable Duration dialTimeout;

    LeafNodesReader(Problems problems, PermissionsReader permissions, TlsReader tls) {
        this.problems = problems;
        this.permissions = permissions;
        this.tls = tls;
        this.remotes = new LeafRemoteReader(problems, tls);
    }

    /** Reads the options of the block. */
    LeafNodeOptions read(ConfigValue block) {
        Map<String, ConfigValue> fields = block.mapOrNull();
        if (fields == null) {
            throw block.error("Expected map to define a leafnode, got " + block.typeName());
        }
        LeafNodeOptions.Builder options = LeafNodeOptions.builder();
        fields.forEach((key, value) -> problems.guard(() -> {
            if (key.equalsIgnoreCase("dial_timeout")) {
                dialTimeout = ConfigScalars.positiveDuration(key, value, problems);
            }
        }));
        fields.forEach((key, value) -> problems.guard(() -> field(options, key, value)));
        try {
            return hasSingleSecret ? withoutMapping(options.build()) : options.build();
        } catch (IllegalArgumentException e) {
            throw block.error(String.valueOf(e.getMessage()));
        }
    }

    /**
     * As in nats-server, certificates are only mapped to a list of users. A single user authenticates with its credentials, and its
     * certificate is only verified.
     */
    private static LeafNodeOptions withoutMapping(LeafNodeOptions options) {
        TlsOptions tls = options.tls();
        return tls == null || !tls.verifyAndMap()
                ? options
                : options.toBuilder()
                        .tls(tls.toBuilder().verify(true).verifyAndMap(false).build())
                        .build();
    }

    private void field(LeafNodeOptions.Builder options, String key, ConfigValue value) {
        if (new ListenerKeys(options::host, options::port, options::advertise).read(key, value)) {
            return;
        }
        switch (key.toLowerCase(Locale.ROOT)) {
            case "authorization" -> authorization(options, value);
            case "remotes" -> options.remotes(remotes.readAll(value, dialTimeout));
            case "reconnect", "reconnect_delay", "reconnect_interval" ->
                options.reconnect(ConfigScalars.duration("reconnect", value, problems));
            case "tls" -> options.tls(tls.read(value));
            case "leafnode_advertise" -> options.advertise(emptyToNull(value.string()));
            case "no_advertise" -> options.noAdvertise(value.bool());
            case "min_version", "minimum_version" -> options.minVersion(version(value));
            case "isolate_leafnode_interest", "isolate" -> options.isolates(value.bool());
            case "write_deadline" -> options.writeDeadline(ConfigScalars.positiveDuration(key, value, problems));
            case "write_timeout" -> LinkKeys.writeTimeout(key, value, problems);
            case "compression" -> options.compression(CompressionReader.ofLeafNodes(value, problems));
            case "dial_timeout" -> {} // already read
            default -> problems.unknownField(key, value);
        }
    }

    private static String version(ConfigValue value) {
        if (!VERSION.matcher(value.string()).matches()) {
            throw value.error("invalid leafnode's minimum version: invalid semver");
        }
        return value.string();
    }

    private void authorization(LeafNodeOptions.Builder options, ConfigValue block) {
        Draft single = new Draft();
        List<LeafUser> users = new ArrayList<>();
        block.map()
                .forEach((key, value) -> problems.guard(() -> {
                    if (key.equalsIgnoreCase("users")) {
                        users(value, users);
                    } else if (key.equalsIgnoreCase("timeout")) {
                        options.authTimeout(ConfigScalars.timeout("leafnodes", value));
                    } else {
                        userField(single, key, value);
                    }
                }));
        if (single.isGiven() && !users.isEmpty()) {
            throw block.error("can not have a single user/pass and a users array");
        }
        if (single.isGiven()) {
            users.add(single.user(block));
            hasSingleSecret = single.password != null;
        } else {
            options.account(single.account);
        }
        if (!single.isGiven() && !single.rate.equals(PublishRate.NONE)) {
            throw block.error("limits needs a user beside it; or set it in each entry of users");
        }
        if (single.proxyRequired && users.isEmpty()) {
            throw block.error(
                    "proxy_required needs a user or users beside it; or set it for the users of the accounts");
        }
        options.users(
                        single.proxyRequired
                                ? users.stream()
                                        .map(LeafNodesReader::requiringProxy)
                                        .toList()
                                : users)
                .authRequired(users.isEmpty() && LoginKeys.requireLogin(block));
    }

    private static LeafUser requiringProxy(LeafUser leaf) {
        UserOptions user = leaf.user();
        return new LeafUser(
                new UserOptions(
                        user.user(), user.password(), user.nkey(), user.permissions(), Set.of(), true, user.rate()),
                leaf.account());
    }

    private void users(ConfigValue list, List<LeafUser> users) {
        Set<String> names = new HashSet<>();
        for (ConfigValue entry : list.array()) {
            Draft draft = new Draft();
            entry.map().forEach((key, value) -> problems.guard(() -> userField(draft, key, value)));
            LeafUser user = draft.user(entry);
            if (!names.add(user.user().identity())) {
                throw list.error("duplicate user " + GoFormat.quote(user.user().identity())
                        + " detected in leafnode authorization");
            }
            users.add(user);
        }
    }

    private void userField(Draft draft, String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "user", "username" -> draft.user = emptyToNull(problems.login(key, value));
            case "pass", "password" -> draft.password = emptyToNull(problems.login(key, value));
            case "nkey" -> draft.nkey = emptyToNull(value.string());
            case "account" -> draft.account = emptyToNull(value.string());
            case "permissions" -> draft.permissions = permissions.read(value);
            case "limits" -> draft.rate = RateLimitReader.ofUser(value, problems);
            case "proxy_required" -> draft.proxyRequired = value.bool();
            default -> problems.unknownField(key, value);
        }
    }

    /** Mutable state of the user being parsed. */
    private static final class Draft {
        private @Nullable String user;
        private @Nullable String password;
        private @Nullable String nkey;
        private @Nullable String account;
        private @Nullable PermissionOptions permissions;
        private boolean proxyRequired;
        private PublishRate rate = PublishRate.NONE;

        private boolean isGiven() {
            return user != null || nkey != null;
        }

        private LeafUser user(ConfigValue block) {
            if (nkey != null && !NkeyText.isPublic(nkey, NkeyText.USER)) {
                throw block.error("Not a valid public nkey for a user");
            }
            try {
                return new LeafUser(
                        new UserOptions(user, password, nkey, permissions, Set.of(), proxyRequired, rate), account);
            } catch (IllegalArgumentException e) {
                throw block.error("leafnode authorization: " + e.getMessage());
            }
        }
    }
}
