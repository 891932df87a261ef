package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.OperatorOptions;
import dev.natsbroker.broker.runtime.CompatibleVersion;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Rejects options that conflict with operator mode, with nats-server's messages: they would look like a protection but have no effect. */
final class OperatorConflicts {
    private OperatorConflicts() {}

    /**
     * @param operators the JWTs of the operators that {@code options} name
     * @throws IllegalArgumentException with the first conflict
     */
    static void requireNone(BrokerOptions options, List<Token> operators) {
        AuthorizationOptions authorization = options.authorization();
        OperatorOptions given = authorization.operator();
        requireBearer(given.defaultSentinel());
        require(
                authorization.noAuthUser() == null
                        && options.webSocket().authorization().noAuthUser() == null
                        && options.mqtt().authorization().noAuthUser() == null,
                "no_auth_user not compatible with Trusted Operator");
        require(
                options.accounts().values().stream().allMatch(OperatorConflicts::isFromJwt),
                "operators do not allow Accounts to be configured directly");
        require(authorization.users().isEmpty(), "operators do not allow users to be configured directly");
        require(
                authorization.callout() == null,
                "operators do not allow authorization callouts to be configured directly");
        require(
                operators.isEmpty() || given.trustedKeys().isEmpty(),
                "conflicting options for 'TrustedKeys' and 'TrustedOperators'");
        requireAccountKeys(options.leafNodes());
        requireSameSystemAccount(options.systemAccount(), operators);
        operators.forEach(OperatorConflicts::requireVersion);
    }

    /** The current options have the accounts of the JWTs, and may be reloaded. */
    private static boolean isFromJwt(AccountOptions account) {
        return isAccountKey(account.name()) && account.users().isEmpty();
    }

    /** The single user of the port is allowed, as in nats-server. */
    private static void requireAccountKeys(LeafNodeOptions leafNodes) {
        require(leafNodes.users().size() <= 1, "operator mode does not allow specifying users in leafnode config");
        require(
                leafNodes.users().stream().allMatch(user -> user.account() == null || isAccountKey(user.account())),
                "operator mode and non account nkeys are incompatible");
        require(
                leafNodes.remotes().stream().allMatch(remote -> isAccountKey(remote.account())),
                "operator mode requires account nkeys in remotes. Give each remote an account: the public key, which begins with A");
    }

    private static boolean isAccountKey(@Nullable String name) {
        return name != null && NKey.isPublicKey(NKey.Type.ACCOUNT, name);
    }

    private static void requireBearer(@Nullable String sentinel) {
        if (sentinel == null) {
            return;
        }
        JsonNode user;
        try {
            user = Token.read(sentinel, Token.Kind.USER).nats();
        } catch (InvalidTokenException e) {
            throw new IllegalArgumentException("default sentinel JWT not valid: " + e.getMessage(), e);
        }
        // Its account may not be known yet: each login checks that the scope makes it a bearer.
        boolean mayBeScoped = !user.path("issuer_account").asString("").isEmpty() && !TokenLimits.areGiven(user);
        require(mayBeScoped || user.path("bearer_token").asBoolean(false), "default sentinel must be a bearer token");
    }

    private static void requireSameSystemAccount(@Nullable String configured, List<Token> operators) {
        List<String> named = operators.stream()
                .map(TrustedOperators::systemAccountOf)
                .filter(account -> !account.isEmpty())
                .toList();
        require(
                configured == null || named.isEmpty() || named.contains(configured),
                "system_account in config and operator JWT must be identical");
    }

    /** An operator that requires a later server version may use claims that this one would not enforce. */
    private static void requireVersion(Token operator) {
        String wanted = operator.nats().path("assert_server_version").asString("");
        if (wanted.isEmpty()) {
            return;
        }
        String expects = "operator " + operator.subject() + " expects version " + wanted;
        require(wanted.matches("\\d{1,9}(\\.\\d{1,9}){2}"), expects + ", which is not <major>.<minor>.<update>");
        require(
                Arrays.compare(numbers(wanted), numbers(CompatibleVersion.TEXT)) <= 0,
                expects + ", and this server has " + CompatibleVersion.TEXT
                        + ": upgrade the server, or lower assert_server_version");
    }

    private static int[] numbers(String version) {
        return Arrays.stream(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }
}
