package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.OperatorOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.runtime.ServerLog;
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
 * The accounts that the trusted operators vouch for. Immutable.
 *
 * @param trusted the public keys that may vouch for accounts
 * @param accounts by public key
 * @param options the options, with these accounts in the place of configured ones
 * @param changesAt when they will be others although no token changes, in seconds since 1970; 0 for never
 */
public record OperatorMode(
        List<String> trusted, Map<String, TrustedAccount> accounts, BrokerOptions options, long changesAt) {
    /**
     * Reads the tokens that {@code options} hold. Accounts that cannot be trusted are left out: nobody can log in to them.
     *
     * @param seconds the time now, since 1970
     * @param log receives what is left out, and why
     * @param disk holds the accounts of a resolver with a folder
     * @param tokens reads the tokens, and knows those of the last time
     * @param finder has found accounts; null if nobody looks for them
     * @throws IllegalArgumentException if a token of an operator cannot be read, or operator mode does not go with other options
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
        String systemAccount = options.systemAccount();
        for (Token operator : operators) {
            List<String> signingKeys = TokenPermissions.texts(operator.nats().path("signing_keys"));
            trusted.addAll(signingKeys);
            if (operator.nats().path("strict_signing_key_usage").asBoolean(false)) {
                strict.addAll(signingKeys);
            } else {
                trusted.add(operator.subject());
            }
            String system = operator.nats().path("system_account").asString("");
            if (systemAccount == null && !system.isEmpty()) {
                systemAccount = system;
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
        AccountSet set = new AccountSet(accounts, tokens, seconds, log);
        Map<String, AccountOptions> merged = set.options();
        tokens.endPass();
        if (systemAccount != null) {
            merged.computeIfPresent(systemAccount, (key, system) -> system.withJetStream(null)); // it never has it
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

    /** The token of an account; empty if it is not in force. */
    public String tokenOf(String account) {
        TrustedAccount known = accounts.get(account);
        return known == null ? "" : known.text();
    }

    /** Whether users may log in to {@code account}, as far as {@code resolver_pinned_accounts} is concerned. */
    boolean welcomes(String account) {
        Set<String> pinned = options.authorization().operator().pinnedAccounts();
        return pinned.isEmpty() || pinned.contains(account) || account.equals(options.systemAccount());
    }

    /** Those of the configuration, over which those win that were found, or sent to the server. */
    private static Map<String, String> all(OperatorOptions given, Disk disk, Map<String, String> found) {
        Map<String, String> all = new TreeMap<>(given.accounts());
        all.putAll(found);
        if (given.resolver() != null) {
            try {
                all.putAll(new AccountFolder(disk, given.resolver()).all());
            } catch (IOException e) {
                throw new IllegalArgumentException(
                        "the folder of the resolver cannot be read: "
                                + GoFileError.describe("open", given.resolver().directory(), e),
                        e);
            }
        }
        return all;
    }

    /**
     * A new server gets the JWT of the system account from other servers, and needs that account to ask them. Until then it has one that nobody
     * can log in to.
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
                problem = "it is about another account";
            } else if (!trusted.contains(token.issuer())) {
                problem = "no trusted operator has signed it";
            } else {
                return token;
            }
        } catch (InvalidTokenException e) {
            problem = String.valueOf(e.getMessage());
        }
        log.warn("The JWT of account " + key + " cannot be used, and nobody can log in to it: " + problem);
        return null;
    }
}
