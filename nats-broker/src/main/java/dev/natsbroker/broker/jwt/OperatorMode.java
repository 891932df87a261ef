package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.OperatorOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.text.GoFileError;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The accounts that trusted operators have signed. Immutable.
 *
 * @param trusted the public keys that may sign accounts
 * @param accounts by public key
 * @param options the options, with these accounts in place of configured ones
 * @param changesAt when they change even though no JWT does, in seconds since 1970; 0 for never
 */
public record OperatorMode(
        List<String> trusted, Map<String, TrustedAccount> accounts, BrokerOptions options, long changesAt) {
    /**
     * Reads the JWTs that {@code options} hold. Untrusted accounts are skipped: no client can authenticate in them.
     *
     * @param seconds the time now, since 1970
     * @param log receives what is skipped, and why
     * @param disk holds the accounts of a resolver with a directory
     * @param tokens parses the JWTs, and caches those of the previous pass
     * @param finder supplies the resolved accounts; null if there is no such resolver
     * @throws IllegalArgumentException if a JWT of an operator cannot be read, or operator mode conflicts with other options
     */
    public static OperatorMode of(
            BrokerOptions options,
            long seconds,
            ServerLog log,
            Disk disk,
            VerifiedTokens tokens,
            @Nullable AccountResolver finder) {
        OperatorOptions given = options.authorization().operator();
        List<Token> operators =
                given.operators().stream().map(text -> operator(text, tokens)).toList();
        OperatorConflicts.requireNone(options, operators);
        Set<String> trusted = new HashSet<>(given.trustedKeys());
        Set<String> strict = new HashSet<>();
        String systemAccount = systemAccountOf(options, operators);
        for (Token operator : operators) {
            List<String> signingKeys = TokenPermissions.texts(operator.nats().path("signing_keys"));
            trusted.addAll(signingKeys);
            if (isStrict(operator)) {
                strict.addAll(signingKeys);
            } else {
                trusted.add(operator.subject());
            }
        }
        Map<String, TrustedAccount> accounts = new LinkedHashMap<>();
        if (finder != null) {
            finder.open(systemAccount);
        }
        Map<String, String> texts = all(given, disk, finder == null ? Map.of() : finder.found());
        texts.forEach((key, text) -> {
            Token token = account(key, text, trusted, tokens, log);
            if (token != null) {
                accounts.put(key, TrustedAccount.of(token, text, strict.contains(token.issuer())));
            }
        });
        AccountSet set = new AccountSet(accounts, systemAccount, tokens, seconds, log);
        Map<String, AccountOptions> merged = set.options();
        tokens.endPass();
        if (systemAccount != null) {
            merged.computeIfPresent(
                    systemAccount,
                    (key, system) -> system.withJetStream(null)); // the system account never has JetStream
            if (!texts.containsKey(systemAccount) && canArriveLater(systemAccount, given)) {
                merged.put(systemAccount, AccountOptions.of(systemAccount));
            }
        }
        return new OperatorMode(
                List.copyOf(trusted),
                Map.copyOf(accounts),
                options.toBuilder()
                        .accounts(merged)
                        .systemAccount(systemAccount)
                        .build(),
                set.changesAt());
    }

    /**
     * The options with the system account that the operator's token names, without loading any account.
     *
     * @throws IllegalArgumentException if that token is invalid
     */
    public static BrokerOptions withSystemAccount(BrokerOptions options) {
        VerifiedTokens tokens = new VerifiedTokens();
        List<Token> operators = options.authorization().operator().operators().stream()
                .map(text -> operator(text, tokens))
                .toList();
        return options.toBuilder()
                .systemAccount(systemAccountOf(options, operators))
                .build();
    }

    private static @Nullable String systemAccountOf(BrokerOptions options, List<Token> operators) {
        return options.systemAccount() != null
                ? options.systemAccount()
                : operators.stream()
                        .map(operator -> operator.nats().path("system_account").asString(""))
                        .filter(name -> !name.isEmpty())
                        .findFirst()
                        .orElse(null);
    }

    /** Whether only the signing keys of {@code operator} may sign accounts, and its own key may not. */
    static boolean isStrict(Token operator) {
        return operator.nats().path("strict_signing_key_usage").asBoolean(false);
    }

    /** The JWT of an account; empty if it is not in effect. */
    public String tokenOf(String account) {
        TrustedAccount known = accounts.get(account);
        return known == null ? "" : known.text();
    }

    /** Whether users may authenticate in {@code account}, as far as {@code resolver_pinned_accounts} is concerned. */
    boolean welcomes(String account) {
        Set<String> pinned = options.authorization().operator().pinnedAccounts();
        return pinned.isEmpty() || pinned.contains(account) || account.equals(options.systemAccount());
    }

    /** All account JWTs; those that were resolved or sent to the server override the configured ones. */
    private static Map<String, String> all(OperatorOptions given, Disk disk, Map<String, String> found) {
        Map<String, String> all = new TreeMap<>(given.accounts());
        all.putAll(found);
        if (given.resolver() != null) {
            try {
                all.putAll(new AccountFolder(disk, given.resolver()).all());
            } catch (IOException e) {
                throw new IllegalArgumentException(
                        "the directory of the resolver cannot be read: "
                                + GoFileError.describe("open", given.resolver().directory(), e),
                        e);
            }
        }
        return all;
    }

    /**
     * A new server gets the JWT of the system account from other servers, and needs that account to request it. Until then it has a
     * placeholder in which no client can authenticate.
     */
    private static boolean canArriveLater(String systemAccount, OperatorOptions given) {
        return NKey.isPublicKey(NKey.Type.ACCOUNT, systemAccount) && (given.resolver() != null || given.asksServers());
    }

    private static Token operator(String text, VerifiedTokens tokens) {
        try {
            return tokens.read(text, Token.Kind.OPERATOR);
        } catch (InvalidTokenException e) {
            throw new IllegalArgumentException("the JWT of the operator cannot be used: " + e.getMessage(), e);
        }
    }

    private static @Nullable Token account(
            String key, String text, Set<String> trusted, VerifiedTokens tokens, ServerLog log) {
        String problem;
        try {
            Token token = tokens.read(text, Token.Kind.ACCOUNT);
            if (!token.subject().equals(key)) {
                problem = "it is for another account";
            } else if (!trusted.contains(token.issuer())) {
                problem = "no trusted operator has signed it";
            } else {
                return token;
            }
        } catch (InvalidTokenException e) {
            problem = String.valueOf(e.getMessage());
        }
        log.refused(
                Level.WARN,
                RefusalCause.ACCOUNT_NOT_LOADED.of("The JWT of account " + key
                        + " cannot be used, and no client can authenticate in it: " + problem));
        return null;
    }
}
