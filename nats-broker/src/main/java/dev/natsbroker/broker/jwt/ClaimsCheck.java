package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.MappingOptions;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Checks requests that change accounts, for all kinds of resolvers. Immutable.
 *
 * @param trusted the keys of trusted operators
 * @param options the current options
 */
public record ClaimsCheck(List<String> trusted, BrokerOptions options) {
    /**
     * Checks the new JWT of an account. As in nats-server, the JWT of an unknown account may have any issuer: no client can authenticate in
     * it.
     *
     * @param account the expected account; null for any
     * @param inForce the JWT that an account has now, whose signature need not be verified again
     * @throws IllegalArgumentException if it is not valid, or would lock the users of an account out
     */
    public void requireUpdate(@Nullable String account, String text, UnaryOperator<String> inForce) {
        Token token = Token.readAccount(account, text, key -> text.strip().equals(inForce.apply(key)));
        requireValidClaims(token);
        if (isStrictOperator(token.issuer())) {
            throw new IllegalArgumentException("operator requires issuer to be a signing key");
        }
        if (options.accounts().containsKey(token.subject()) && !trusted.contains(token.issuer())) {
            throw new IllegalArgumentException("the server does not trust the issuer " + token.issuer()
                    + ": sign the account with a signing key of the operator in the server's configuration");
        }
    }

    private boolean isStrictOperator(String key) {
        return options.authorization().operator().operators().stream()
                .map(text -> Token.readAgain(text, Token.Kind.OPERATOR))
                .anyMatch(operator -> operator.subject().equals(key) && OperatorMode.isStrict(operator));
    }

    private static void requireValidClaims(Token token) {
        try {
            UpdateRules.requireKept(token.nats());
            AccountRules.requireKept(token, new VerifiedTokens());
            requireUsableMappings(AccountReader.read(token));
        } catch (IllegalArgumentException e) {
            throw new InvalidClaimsException(token.subject(), String.valueOf(e.getMessage()), e);
        }
    }

    /** The sender of an update should learn what would be skipped, and the account keeps its previous JWT. */
    private static void requireUsableMappings(AccountOptions account) {
        for (MappingOptions mapping : account.mappings()) {
            String problem = AccountSet.problemOf(mapping);
            if (problem != null) {
                throw new IllegalArgumentException(problem);
            }
        }
    }

    /**
     * The accounts that a request for deletion names.
     *
     * @throws IllegalArgumentException if any of them may not be deleted by this request
     */
    public List<String> accountsToDelete(String text) {
        Token request;
        try {
            request = Token.read(text, Token.Kind.GENERIC);
        } catch (InvalidTokenException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        require(request.subject().equals(request.issuer()), "not self signed");
        require(trusted.contains(request.issuer()), "not trusted");
        require(request.nats().path("accounts").isArray(), "malformed request");
        List<String> accounts = TokenPermissions.texts(request.nats().path("accounts"));
        accounts.forEach(this::requireDeletable);
        return accounts;
    }

    private void requireDeletable(String account) {
        require(NKey.isPublicKey(NKey.Type.ACCOUNT, account), "malformed request");
        require(!account.equals(options.systemAccount()), "not allowed to delete system account");
        require(
                !options.authorization().operator().accounts().containsKey(account),
                "resolver_preload would bring " + account + " back: remove it there and reload first");
    }

    /** The issuer of a delete request; empty if the request cannot be parsed. */
    public static String senderOf(String text) {
        try {
            return Token.read(text, Token.Kind.GENERIC).subject();
        } catch (InvalidTokenException e) {
            return "";
        }
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }
}
