package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.autoconfigure.broker.OptionProperties.at;
import static dev.natsbroker.autoconfigure.broker.OptionProperties.bytes;
import static dev.natsbroker.autoconfigure.broker.OptionProperties.problem;
import static dev.natsbroker.autoconfigure.broker.OptionProperties.textOrNull;

import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.AuthorizationKeys;
import dev.natsbroker.broker.config.MappingOptions;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.PublishRate;
import dev.natsbroker.broker.config.ResponseOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.config.TraceOptions;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.broker.config.WeightedDestination;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.reader.AccountKeys;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.util.unit.DataSize;

/** Maps the properties of users, accounts and subject mappings. */
final class SecurityMapping {
    private static final int ALL_PERCENT = 100;

    private SecurityMapping() {}

    static void addTo(OptionValues values, NatsBrokerProperties properties) {
        Map<String, AccountOptions> accounts = new LinkedHashMap<>();
        properties.accounts().forEach((name, account) -> accounts.put(name, account(name, account)));
        NatsBrokerProperties.Authorization authorization = properties.authorization();
        values.set(AuthorizationKeys.USERS, users("authorization.users", authorization.users()))
                .set(AuthorizationKeys.DEFAULT_PERMISSIONS, permissions(authorization.defaultPermissions()))
                .set(AuthorizationKeys.ACCOUNTS, accounts)
                .set(AuthorizationKeys.MAPPINGS, mappings("mappings", properties.mappings()));
    }

    private static AccountOptions account(String name, NatsBrokerProperties.Account account) {
        String path = "accounts." + name;
        String nkey = textOrNull(account.nkey());
        if (nkey != null) {
            OptionProperties.parse(path + ".nkey", AccountKeys.NKEY, nkey, new OptionValues());
        }
        MessageTraceProperties trace = account.msgTrace();
        return new AccountOptions(
                name,
                users(path + ".users", account.users()),
                limits(path, account.limits()),
                mappings(path + ".mappings", account.mappings()),
                permissions(account.defaultPermissions()),
                JetStreamMapping.account(path + ".jetstream", account.jetstream()),
                SharingMapping.exports(path + ".exports", account.exports()),
                SharingMapping.imports(path + ".imports", account.imports()),
                trace == null ? null : at(path + ".msg-trace", () -> new TraceOptions(trace.dest(), trace.sampling())),
                account.verifiedSender());
    }

    private static AccountLimits limits(String path, NatsBrokerProperties.AccountLimits limits) {
        DataSize maxPayload = limits.maxPayload();
        return new AccountLimits(
                limits.maxConnections(),
                limits.maxSubscriptions(),
                maxPayload == null || maxPayload.toBytes() == AccountLimits.UNLIMITED
                        ? AccountLimits.UNLIMITED
                        : (int) bytes(path + ".limits.max-payload", maxPayload, Integer.MAX_VALUE),
                limits.maxLeafnodes(),
                rate(path, limits.msgsPerSecond(), limits.bytesPerSecond()));
    }

    private static PublishRate rate(String path, long messages, @Nullable DataSize bytes) {
        return at(
                path + ".limits",
                () -> new PublishRate(messages, bytes == null ? PublishRate.UNLIMITED : bytes.toBytes()));
    }

    private static List<UserOptions> users(String path, List<NatsBrokerProperties.User> users) {
        return users.stream().map(user -> user(path, user)).toList();
    }

    static UserOptions user(String path, NatsBrokerProperties.User user) {
        String nkey = textOrNull(user.nkey());
        String password = textOrNull(user.password());
        if (nkey != null && password != null) {
            throw problem(path + ": user " + nkey + " has an nkey and a password; remove the password");
        }
        UserLimitsProperties limits = user.limits();
        PublishRate rate =
                limits == null ? PublishRate.NONE : rate(path, limits.msgsPerSecond(), limits.bytesPerSecond());
        return at(
                path,
                () -> new UserOptions(
                        textOrNull(user.user()),
                        password,
                        nkey,
                        permissions(user.permissions()),
                        user.allowedConnectionTypes(),
                        user.proxyRequired(),
                        rate));
    }

    private static @Nullable PermissionOptions permissions(NatsBrokerProperties.@Nullable Permissions permissions) {
        if (permissions == null) {
            return null;
        }
        NatsBrokerProperties.AllowResponses responses = permissions.allowResponses();
        return new PermissionOptions(
                rules(permissions.publish()),
                rules(permissions.subscribe()),
                responses == null ? null : new ResponseOptions(responses.max(), responses.expires()));
    }

    static SubjectRules rules(NatsBrokerProperties.Subjects subjects) {
        return new SubjectRules(subjects.allow(), subjects.deny());
    }

    private static List<MappingOptions> mappings(String path, List<NatsBrokerProperties.Mapping> mappings) {
        return mappings.stream().map(mapping -> mapping(path, mapping)).toList();
    }

    private static MappingOptions mapping(String path, NatsBrokerProperties.Mapping mapping) {
        // The binder leaves out what is not set, whatever the records declare.
        if (mapping.source() == null || mapping.destinations().stream().anyMatch(to -> to.destination() == null)) {
            throw problem(path + ": each entry needs a source, and each of its destinations a destination");
        }
        String single = mapping.destination();
        if ((single == null) == mapping.destinations().isEmpty()) {
            throw problem(path + ": '" + mapping.source() + "' needs either a destination or destinations");
        }
        List<WeightedDestination> destinations = single == null
                ? mapping.destinations().stream()
                        .map(to -> new WeightedDestination(to.destination(), to.weight(), to.cluster()))
                        .toList()
                : List.of(new WeightedDestination(single, ALL_PERCENT, null));
        return new MappingOptions(mapping.source(), destinations);
    }
}
