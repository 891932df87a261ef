package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.AuthorizationKeys;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.OperatorOptions;
import dev.natsbroker.broker.config.ResolverOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.text.GoFileError;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The accounts that trusted operators have signed. Immutable.
 *
 * @param options the options, with these accounts in place of configured ones
 */
public record OperatorMode(TrustedOperators operators, LoadedAccounts loaded, BrokerOptions options) {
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
        TrustedOperators operators = TrustedOperators.of(given, tokens);
        OperatorConflicts.requireNone(options, operators.tokens());
        AllowedAlgorithms algorithms = AllowedAlgorithms.of(options);
        if (!operators.tokens().stream().allMatch(algorithms::allows)) {
            throw new IllegalArgumentException("the JWT of the operator cannot be used: " + AllowedAlgorithms.REFUSAL);
        }
        String systemAccount = systemAccountOf(options, operators);
        if (finder != null) {
            finder.open(systemAccount);
        }
        Map<String, String> texts =
                all(given, new JwtOrder(operators), disk, finder == null ? Map.of() : finder.found());
        AccountSet set = new AccountSet(LoadedAccounts.NONE, systemAccount, tokens, algorithms, seconds, log);
        OperatorMode empty = new OperatorMode(
                operators,
                LoadedAccounts.NONE,
                options.toBuilder().systemAccount(systemAccount).build());
        texts.forEach((key, text) -> empty.put(set, key, text, tokens, log));
        tokens.endPass();
        return empty.with(set.finish(), systemAccount != null && texts.containsKey(systemAccount));
    }

    /**
     * Reads the JWTs of some accounts again, and the accounts that time has changed. The result is that of {@link #of}, if no other JWT has
     * changed. The parameters are the same, too.
     *
     * @throws IllegalArgumentException if the server cannot work with the result
     */
    public AccountChange change(
            Collection<String> keys,
            long seconds,
            ServerLog log,
            Disk disk,
            VerifiedTokens tokens,
            @Nullable AccountResolver finder) {
        String system = options.systemAccount();
        VerifiedTokens fresh = new VerifiedTokens();
        AccountSet set = new AccountSet(loaded, system, fresh, AllowedAlgorithms.of(options), seconds, log);
        loaded.dueAt(seconds).forEach(account -> set.put(account.trusted()));
        boolean hasSystemToken = system != null && accounts().containsKey(system);
        for (String key : keys) {
            String text = one(key, disk, finder == null ? Map.of() : finder.found());
            if (text == null) {
                set.remove(key);
            } else if (!text.equals(tokenOf(key))) {
                put(set, key, text, fresh, log);
            }
            hasSystemToken = key.equals(system) ? text != null : hasSystemToken;
        }
        boolean isSystemNamed = system != null && keys.contains(system);
        if (set.changed().isEmpty() && (!isSystemNamed || accounts().containsKey(system))) {
            return new AccountChange(this, Set.of(), Set.of());
        }
        OperatorMode next = with(set.finish(), hasSystemToken);
        if (isSystemNamed && !next.options.accounts().containsKey(system)) {
            next.options.validate(); // of all rules, a JWT can break only this one: the system account has to exist
        }
        set.changed().stream()
                .flatMap(key -> Stream.ofNullable(loaded.signed().get(key)))
                .forEach(tokens::forget);
        return new AccountChange(next, set.changed(), set.importers());
    }

    private void put(AccountSet set, String key, String text, VerifiedTokens tokens, ServerLog log) {
        Token token = account(key, text, tokens, log);
        if (token == null) {
            set.remove(key);
        } else {
            set.put(TrustedAccount.of(token, text, operators.isStrictWith(token.issuer())));
        }
    }

    /** @param hasSystemToken whether there is a JWT for the system account, even an unusable one */
    private OperatorMode with(LoadedAccounts next, boolean hasSystemToken) {
        String system = options.systemAccount();
        TreePMap<String, AccountOptions> all = next.options();
        if (system != null
                && !hasSystemToken
                && canArriveLater(system, options.authorization().operator())) {
            all = all.plus(system, AccountOptions.of(system));
        }
        return new OperatorMode(
                operators,
                next,
                options.toBuilder().set(AuthorizationKeys.ACCOUNTS, all).build());
    }

    /** By public key. */
    Map<String, TrustedAccount> accounts() {
        return loaded.trusted();
    }

    /** When the accounts change even though no JWT does, in seconds since 1970; 0 for never. */
    public long changesAt() {
        return loaded.changesAt();
    }

    /**
     * The options with the system account that the operator's token names, without loading any account.
     *
     * @throws IllegalArgumentException if that token is invalid
     */
    public static BrokerOptions withSystemAccount(BrokerOptions options) {
        TrustedOperators operators = TrustedOperators.of(options.authorization().operator(), new VerifiedTokens());
        return options.toBuilder()
                .systemAccount(systemAccountOf(options, operators))
                .build();
    }

    private static @Nullable String systemAccountOf(BrokerOptions options, TrustedOperators operators) {
        return options.systemAccount() != null
                ? options.systemAccount()
                : operators.tokens().stream()
                        .map(TrustedOperators::systemAccountOf)
                        .filter(name -> !name.isEmpty())
                        .findFirst()
                        .orElse(null);
    }

    /** The JWT of an account; empty if it is not in effect. */
    public String tokenOf(String account) {
        TrustedAccount known = accounts().get(account);
        return known == null ? "" : known.text();
    }

    /** Whether users may authenticate in {@code account}, as far as {@code resolver_pinned_accounts} is concerned. */
    boolean welcomes(String account) {
        Set<String> pinned = options.authorization().operator().pinnedAccounts();
        return pinned.isEmpty() || pinned.contains(account) || account.equals(options.systemAccount());
    }

    /** All account JWTs: those that were resolved or sent to the server, and the configured ones. */
    private static Map<String, String> all(
            OperatorOptions given, JwtOrder order, Disk disk, Map<String, String> found) {
        Map<String, String> all = new TreeMap<>(found);
        if (given.resolver() != null) {
            try {
                all.putAll(new AccountFolder(disk, given.resolver()).all());
            } catch (IOException e) {
                throw unreadable(given.resolver(), e);
            }
        }
        given.accounts().forEach((key, preloaded) -> all.merge(key, preloaded, order::orPreloaded));
        return all;
    }

    /** The JWT that {@link #all} has for an account, or null. */
    private @Nullable String one(String key, Disk disk, Map<String, String> found) {
        OperatorOptions given = options.authorization().operator();
        ResolverOptions folder = given.resolver();
        String text = null;
        if (folder != null) {
            try {
                text = new AccountFolder(disk, folder).tokenOf(key);
            } catch (IOException e) {
                throw unreadable(folder, e);
            }
        }
        return new JwtOrder(operators)
                .orPreloaded(
                        text == null ? found.get(key) : text, given.accounts().get(key));
    }

    private static IllegalArgumentException unreadable(ResolverOptions folder, IOException failure) {
        return new IllegalArgumentException(
                "the directory of the resolver cannot be read: "
                        + GoFileError.describe("open", folder.directory(), failure),
                failure);
    }

    /**
     * A new server gets the JWT of the system account from other servers, and needs that account to request it. Until then it has a
     * placeholder in which no client can authenticate.
     */
    private static boolean canArriveLater(String systemAccount, OperatorOptions given) {
        return NKey.isPublicKey(NKey.Type.ACCOUNT, systemAccount) && (given.resolver() != null || given.asksServers());
    }

    private @Nullable Token account(String key, String text, VerifiedTokens tokens, ServerLog log) {
        String problem;
        try {
            Token token = AllowedAlgorithms.of(options).require(tokens.read(text, Token.Kind.ACCOUNT));
            if (!token.subject().equals(key)) {
                problem = "it is for another account";
            } else if (!operators.trusts(token.issuer())) {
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
