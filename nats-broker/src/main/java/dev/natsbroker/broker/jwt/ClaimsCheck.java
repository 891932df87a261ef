package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.MappingOptions;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Checks requests that change accounts, for all kinds of resolvers. Immutable.
 *
 * @param options the current options
 * @param seconds the time now, since 1970
 */
public record ClaimsCheck(TrustedOperators operators, BrokerOptions options, long seconds) {
    /**
     * Checks the new JWT of an account.
     *
     * @param account the expected account; null for any
     * @param inForce the JWT that an account has now, whose signature need not be verified again
     * @throws IllegalArgumentException if it is not valid, or no valid operator has signed it
     */
    public void requireUpdate(@Nullable String account, String text, UnaryOperator<String> inForce) {
        Token token = Token.readAccount(account, text, key -> text.strip().equals(inForce.apply(key)));
        requireAllowedAlgorithm(token);
        requireValidClaims(token);
        requireValidOperator(token, "account JWT issuer is not trusted");
    }

    private void requireAllowedAlgorithm(Token token) {
        require(AllowedAlgorithms.of(options).allows(token), AllowedAlgorithms.REFUSAL);
    }

    private void requireValidOperator(Token token, String refusal) {
        String problem = operators.problemOf(token.issuer(), seconds);
        require(problem == null, refusal + ": " + problem);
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
     * Reads a request for deletion.
     *
     * @throws IllegalArgumentException if any of its accounts may not be deleted by this request
     */
    public Deletion requestedDeletion(String text) {
        Token request = deletion(text);
        requireValidOperator(request, "not trusted");
        require(!request.isExpiredAt(seconds), "delete claim is expired");
        List<String> accounts = TokenPermissions.texts(request.nats().path("accounts"));
        accounts.forEach(this::requireDeletable);
        return new Deletion(text.strip(), request.issuedAt(), accounts);
    }

    /**
     * Reads the request with which another server has deleted an account. It may have expired since.
     *
     * @throws IllegalArgumentException if it does not delete that account here
     */
    public Deletion reportedDeletion(String account, String text) {
        requireDeletable(account);
        Token request = deletion(text);
        require(TokenPermissions.texts(request.nats().path("accounts")).contains(account), "it is for other accounts");
        return new Deletion(text, request.issuedAt(), List.of(account));
    }

    private Token deletion(String text) {
        Token request;
        try {
            request = Token.read(text, Token.Kind.GENERIC);
        } catch (InvalidTokenException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        requireAllowedAlgorithm(request);
        require(request.subject().equals(request.issuer()), "not self signed");
        require(operators.trusts(request.issuer()), "not trusted");
        require(request.notBefore() <= seconds, "delete claim is not yet valid");
        require(request.nats().path("accounts").isArray(), "malformed request");
        return request;
    }

    private void requireDeletable(String account) {
        require(NKey.isPublicKey(NKey.Type.ACCOUNT, account), "malformed request");
        require(!account.equals(options.systemAccount()), "not allowed to delete system account");
        require(
                !options.authorization().operator().accounts().containsKey(account),
                "resolver_preload would bring " + account + " back: remove it there and reload first");
    }

    /** The account of an update; empty if the update cannot be parsed. */
    public static Optional<String> accountOf(String text) {
        try {
            return Optional.of(Token.read(text, Token.Kind.ACCOUNT).subject());
        } catch (InvalidTokenException e) {
            return Optional.empty();
        }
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
