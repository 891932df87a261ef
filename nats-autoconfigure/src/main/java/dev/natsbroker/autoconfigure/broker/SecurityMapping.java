package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.MappingOptions;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.PublishRate;
import dev.natsbroker.broker.config.ResponseOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.config.TraceOptions;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.broker.config.WeightedDestination;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.util.unit.DataSize;

/** Maps the authentication, authorization and account properties. */
final class SecurityMapping {
    private static final int ALL_PERCENT = 100;

    private final AdditionalProperties additional;

    SecurityMapping(AdditionalProperties additional) {
        this.additional = additional;
    }

    AuthorizationOptions.Builder authorization(AuthorizationOptions.Builder options, NatsBrokerProperties properties) {
        NatsBrokerProperties.Authorization authorization = properties.authorization();
        return options.user(NatsBrokerOptionsMapper.textOrNull(authorization.user()))
                .password(NatsBrokerOptionsMapper.textOrNull(authorization.password()))
                .token(NatsBrokerOptionsMapper.textOrNull(authorization.token()))
                .timeout(authorization.timeout())
                .users(users(
                        "authorization.users",
                        authorization.users(),
                        additional.authorization().users()))
                .proxyRequired(additional.authorization().proxyRequired())
                .defaultPermissions(permissions(authorization.defaultPermissions()))
                .noAuthUser(NatsBrokerOptionsMapper.textOrNull(properties.noAuthUser()));
    }

    Map<String, AccountOptions> accounts(Map<String, NatsBrokerProperties.Account> properties) {
        Map<String, AccountOptions> accounts = new LinkedHashMap<>();
        properties.forEach((name, account) -> accounts.put(name, account(name, account)));
        additional
                .accounts()
                .keySet()
                .forEach(name -> accounts.computeIfAbsent(
                        name, onlyThere -> account(name, Defaults.of(NatsBrokerProperties.Account.class))));
        return accounts;
    }

    private AccountOptions account(String name, NatsBrokerProperties.Account account) {
        String path = "accounts." + name;
        AdditionalProperties.Account more = additional.accounts().getOrDefault(name, AdditionalProperties.Account.NONE);
        return new AccountOptions(
                name,
                users(path + ".users", account.users(), more.users()),
                limits(path, account.limits(), more.limits()),
                mappings(path + ".mappings", account.mappings()),
                permissions(account.defaultPermissions()),
                JetStreamMapping.account(path + ".jetstream", account.jetstream()),
                SharingMapping.exports(path + ".exports", account.exports()),
                SharingMapping.imports(path + ".imports", account.imports()),
                tracing(path + ".msg-trace", account.msgTrace()),
                more.verifiedSender());
    }

    private static @Nullable TraceOptions tracing(String path, @Nullable MessageTraceProperties trace) {
        try {
            return trace == null ? null : new TraceOptions(trace.dest(), trace.sampling());
        } catch (IllegalArgumentException e) {
            throw problem(path, String.valueOf(e.getMessage()));
        }
    }

    private static AccountLimits limits(
            String path, NatsBrokerProperties.AccountLimits limits, AdditionalProperties.AccountLimits more) {
        DataSize maxPayload = limits.maxPayload();
        return new AccountLimits(
                limits.maxConnections(),
                limits.maxSubscriptions(),
                maxPayload == null || maxPayload.toBytes() == AccountLimits.UNLIMITED
                        ? AccountLimits.UNLIMITED
                        : NatsBrokerOptionsMapper.intBytes(path + ".limits.max-payload", maxPayload),
                more.maxLeafnodes(),
                rate(path, more.msgsPerSecond(), more.bytesPerSecond()));
    }

    private static PublishRate rate(String path, long messages, @Nullable DataSize bytes) {
        try {
            return new PublishRate(messages, bytes == null ? PublishRate.UNLIMITED : bytes.toBytes());
        } catch (IllegalArgumentException e) {
            throw problem(path + ".limits", String.valueOf(e.getMessage()));
        }
    }

    private static List<UserOptions> users(
            String path, List<NatsBrokerProperties.User> users, List<AdditionalProperties.User> additional) {
        List<AdditionalProperties.User> restricted = additional.stream()
                .filter(entry -> entry.proxyRequired() || entry.limits() != null)
                .toList();
        return users.stream()
                .map(user -> restricted.stream()
                        .filter(entry -> entry.is(user))
                        .findFirst()
                        .map(entry -> user(path, user, entry.proxyRequired(), entry.limits()))
                        .orElseGet(() -> user(path, user, false, null)))
                .toList();
    }

    static UserOptions user(
            String path, NatsBrokerProperties.User user, boolean proxyRequired, @Nullable UserLimitsProperties limits) {
        String name = NatsBrokerOptionsMapper.textOrNull(user.user());
        String nkey = NatsBrokerOptionsMapper.textOrNull(user.nkey());
        String password = NatsBrokerOptionsMapper.textOrNull(user.password());
        if (nkey != null && password != null) {
            throw problem(path, "user " + nkey + " has an nkey and a password; remove the password");
        }
        PublishRate rate =
                limits == null ? PublishRate.NONE : rate(path, limits.msgsPerSecond(), limits.bytesPerSecond());
        try {
            return new UserOptions(
                    name,
                    password,
                    nkey,
                    permissions(user.permissions()),
                    user.allowedConnectionTypes(),
                    proxyRequired,
                    rate);
        } catch (IllegalArgumentException e) {
            throw problem(path, String.valueOf(e.getMessage()));
        }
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

    static List<MappingOptions> mappings(String path, List<NatsBrokerProperties.Mapping> mappings) {
        return mappings.stream().map(mapping -> mapping(path, mapping)).toList();
    }

    private static MappingOptions mapping(String path, NatsBrokerProperties.Mapping mapping) {
        String single = mapping.destination();
        if ((single == null) == mapping.destinations().isEmpty()) {
            throw problem(path, "'" + mapping.source() + "' needs either a destination or destinations");
        }
        List<WeightedDestination> destinations = single == null
                ? mapping.destinations().stream()
                        .map(to -> new WeightedDestination(to.destination(), to.weight(), to.cluster()))
                        .toList()
                : List.of(new WeightedDestination(single, ALL_PERCENT, null));
        return new MappingOptions(mapping.source(), destinations);
    }

    private static IllegalArgumentException problem(String path, String what) {
        return new IllegalArgumentException(NatsBrokerProperties.PREFIX + "." + path + ": " + what);
    }
}
