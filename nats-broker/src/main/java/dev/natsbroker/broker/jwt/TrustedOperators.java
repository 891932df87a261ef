package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.OperatorOptions;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The operators whose keys may sign accounts. One that has expired admits no further client and no request, but its accounts keep running.
 * Immutable.
 *
 * @param tokens their JWTs
 * @param bareKeys the public keys of those that have no JWT
 */
public record TrustedOperators(List<Token> tokens, List<String> bareKeys) {
    /** @throws IllegalArgumentException if a JWT cannot be read */
    static TrustedOperators of(OperatorOptions given, VerifiedTokens tokens) {
        try {
            return new TrustedOperators(
                    given.operators().stream()
                            .map(text -> tokens.read(text, Token.Kind.OPERATOR))
                            .toList(),
                    given.trustedKeys());
        } catch (InvalidTokenException e) {
            throw new IllegalArgumentException("the JWT of the operator cannot be used: " + e.getMessage(), e);
        }
    }

    /**
     * Checks the operators of a start or a reload. One that is in use already may have expired, or that would block all other changes.
     *
     * @param running those in use; {@link OperatorOptions#NONE} at a start
     * @param seconds the time now, since 1970
     * @throws IllegalArgumentException if a new JWT is not valid now, or is no renewal of one in use
     */
    public static void requireAcceptable(
            OperatorOptions wanted, OperatorOptions running, long seconds, VerifiedTokens tokens) {
        List<Token> before = of(running, tokens).tokens;
        List<Token> after = of(wanted, tokens).tokens;
        for (Token operator : after) {
            if (!before.contains(operator) && !operator.isValidAt(seconds)) {
                throw new IllegalArgumentException(invalidity(operator, seconds));
            }
        }
        if (before.size() == after.size()) { // the comparison of the options refuses another number
            before.stream().filter(former -> !after.contains(former)).forEach(former -> requireRenewal(former, after));
        }
    }

    private static void requireRenewal(Token former, List<Token> after) {
        Token operator = after.stream()
                .filter(each -> each.subject().equals(former.subject()))
                .findFirst()
                .orElseThrow(
                        () -> notReloadable("replacing operator " + former.subject() + " requires a server restart"));
        if (!operator.issuer().equals(operator.subject())) {
            throw notReloadable("updated operator " + operator.subject() + " must be self-signed");
        }
        if (!systemAccountOf(operator).equals(systemAccountOf(former))) {
            throw notReloadable(
                    "system_account changed for operator " + operator.subject() + ", so restart the server");
        }
    }

    private static IllegalArgumentException notReloadable(String why) {
        return new IllegalArgumentException("config reload not supported for TrustedOperators: " + why);
    }

    /** Empty if it names none. */
    static String systemAccountOf(Token operator) {
        return operator.nats().path("system_account").asString("");
    }

    /** Whether the key may sign accounts, regardless of the time. */
    boolean trusts(String key) {
        return bareKeys.contains(key) || !ownersOf(key).isEmpty();
    }

    /** Whether the accounts that the key signs may sign users only with signing keys. */
    boolean isStrictWith(String key) {
        return ownersOf(key).stream().anyMatch(TrustedOperators::isStrict);
    }

    /** Why nothing that the key has signed is accepted at this time, and what to do; null if it is. */
    @Nullable
    String problemOf(String key, long seconds) {
        List<Token> owners = ownersOf(key);
        if (bareKeys.contains(key) || owners.stream().anyMatch(operator -> operator.isValidAt(seconds))) {
            return null;
        }
        if (!owners.isEmpty()) {
            return invalidity(owners.getFirst(), seconds);
        }
        return tokens.stream().anyMatch(operator -> operator.subject().equals(key))
                ? "operator requires issuer to be a signing key"
                : "the server does not trust the issuer " + key
                        + ": sign with a signing key of the operator in the server's configuration";
    }

    /** Why no operator is valid at this time, by the one that lasts longest; null if one is. */
    public @Nullable String problemOfAll(long seconds) {
        return !bareKeys.isEmpty() || tokens.stream().anyMatch(operator -> operator.isValidAt(seconds))
                ? null
                : tokens.stream()
                        .max(Comparator.comparingLong(Token::expires))
                        .map(operator -> invalidity(operator, seconds))
                        .orElse(null);
    }

    private List<Token> ownersOf(String key) {
        return tokens.stream()
                .filter(operator -> key.equals(operator.subject())
                        ? !isStrict(operator)
                        : TokenPermissions.texts(operator.nats().path("signing_keys"))
                                .contains(key))
                .toList();
    }

    private static boolean isStrict(Token operator) {
        return operator.nats().path("strict_signing_key_usage").asBoolean(false);
    }

    private static String invalidity(Token operator, long seconds) {
        return "the JWT of operator " + operator.subject()
                + (operator.isExpiredAt(seconds)
                        ? " expired at " + ExpiringJwts.dateOf(operator.expires())
                        : " is not valid before " + ExpiringJwts.dateOf(operator.notBefore()))
                + ": renew it with nsc edit operator, and put it into the server's configuration";
    }
}
