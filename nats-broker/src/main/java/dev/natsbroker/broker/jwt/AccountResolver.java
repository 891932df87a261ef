package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.ResolverLimits;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.transport.HttpFetcher;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks up unknown accounts, and the accounts from which they import, when a client authenticates in them. Resolved accounts stay known.
 * Thread-safe.
 */
public final class AccountResolver {
    /** Limits concurrent lookups: any client can trigger one for an account that does not exist. */
    private static final int SEARCHES_MAX = 1000;

    private static final int ACCOUNTS_OF_A_SEARCH_MAX = 100;

    /** How resolved accounts are applied. */
    private record Renewal(Executor worker, Consumer<Collection<String>> renew, Supplier<TokenAuthenticator> inForce) {}

    private final @Nullable AccountCache cache;
    private final ServerLog log;
    private final Map<String, String> found = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<TokenAuthenticator>> searches = new ConcurrentHashMap<>();
    private volatile AccountSource source;
    private volatile boolean isOpen;
    private volatile @Nullable Renewal renewal;
    private volatile @Nullable StoredAccounts folder;

    private AccountResolver(AccountSource source, @Nullable AccountCache cache, ServerLog log) {
        this.cache = cache;
        this.source = source;
        this.log = log;
    }

    /**
     * A resolver that fetches from a web server.
     *
     * @param url the base URL of the account JWTs
     * @param http has the TLS settings
     * @param timeout the timeout for one account
     */
    public static AccountResolver atUrl(URI url, HttpFetcher http, Duration timeout, ServerLog log) {
        return new AccountResolver(new AccountUrl(url, http, timeout), null, log);
    }

    /** A resolver that fetches nothing: it only retains newer JWTs of preloaded accounts, until a reload. */
    public static AccountResolver inMemory(ServerLog log) {
        return new AccountResolver(new NoAccountSource(), null, log);
    }

    /** A resolver that queries other servers. */
    public static AccountResolver amongServers(ScatterGather surveys, Duration timeout, ServerLog log) {
        return new AccountResolver(new ServerLookup(surveys, timeout), null, log);
    }

    /** A resolver that queries other servers, and again for accounts that are beyond the cache limits. */
    public static AccountResolver asCache(
            ScatterGather surveys, Duration timeout, ResolverLimits limits, BrokerClock clock, ServerLog log) {
        return new AccountResolver(new ServerLookup(surveys, timeout), new AccountCache(limits, clock), log);
    }

    /**
     * Checks that another web server responds. The parameters are those of {@link #atUrl}.
     *
     * @return the action that fetches from there from then on
     * @throws IllegalArgumentException if it does not respond
     */
    public Runnable prepareUrl(URI url, HttpFetcher http, Duration timeout) {
        AccountSource next = new AccountUrl(url, http, timeout);
        try {
            next.open(null).join();
        } catch (CompletionException e) {
            throw unreachable(next, e);
        }
        return () -> source = next;
    }

    private static IllegalArgumentException unreachable(AccountSource source, CompletionException failure) {
        return new IllegalArgumentException("could not fetch <\"" + source + "\">: " + reason(failure), failure);
    }

    /** Stores resolved accounts in a directory from now on, as far as it accepts them, instead of in memory. */
    public void keepIn(StoredAccounts accounts) {
        folder = accounts;
    }

    /**
     * Starts to look up accounts.
     *
     * @param worker runs {@code renew}
     * @param renew has the server read the JWTs of these accounts again
     * @param inForce the current authenticator
     */
    public void connect(Executor worker, Consumer<Collection<String>> renew, Supplier<TokenAuthenticator> inForce) {
        renewal = new Renewal(worker, renew, inForce);
    }

    /** The JWTs that were found, by the public keys of their accounts. */
    Map<String, String> found() {
        return found;
    }

    /** Whether an account that was found is within the limits of the cache, if there is one. */
    boolean isCached(String account) {
        return cache == null || cache.has(account);
    }

    private void addToCache(String account) {
        if (cache != null) {
            cache.add(account);
        }
    }

    /**
     * Called when a user has authenticated: fetches the account again if it was evicted from the cache. The user does not wait, since there
     * may be no response.
     */
    void noteLogin(TrustedAccount account) {
        Renewal ready = renewal;
        if (ready != null && cache != null && found.containsKey(account.key()) && !cache.use(account.key())) {
            source.findOther(account.key(), account.text())
                    .thenAcceptAsync(text -> takeIfNewer(account.key(), text, ready), ready.worker());
        }
    }

    private void takeIfNewer(String account, String text, Renewal ready) {
        Token offered = usable(account, text, ready.inForce().get().mode());
        String before = found.get(account);
        if (offered == null || before == null || !found.replace(account, before, text)) {
            return;
        }
        try {
            ready.renew().accept(Set.of(account));
        } catch (IllegalArgumentException e) {
            found.replace(account, text, before);
            log.refused(
                    Level.WARN,
                    RefusalCause.ACCOUNT_NOT_LOADED.of(
                            "The server cannot work with the newer JWT of account " + account + ": " + e.getMessage()));
        }
    }

    /**
     * Checks that the source responds, and resolves the system account. Does nothing when called again.
     *
     * @throws IllegalArgumentException if the source does not respond
     */
    void open(@Nullable String systemAccount) {
        if (isOpen) {
            return;
        }
        try {
            source.open(systemAccount).join();
            if (systemAccount != null && NKey.isPublicKey(NKey.Type.ACCOUNT, systemAccount)) {
                String token = source.find(systemAccount).join();
                if (!token.isEmpty()) {
                    found.put(systemAccount, token);
                }
            }
        } catch (CompletionException e) {
            throw unreachable(source, e);
        }
        isOpen = true;
    }

    private static String reason(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    }

    /** Looks up an account in which no client has authenticated here, unless it is known. */
    public void find(String account) {
        Renewal ready = renewal;
        if (ready != null && !ready.inForce().get().knowsAccount(account)) {
            find(account, ready.inForce().get());
        }
    }

    /** Looks up an account; returns the authenticator to use afterwards, which is {@code asking} if there is no such account. Never fails. */
    CompletionStage<TokenAuthenticator> find(String account, TokenAuthenticator asking) {
        Renewal ready = renewal;
        if (ready == null || searches.size() >= SEARCHES_MAX || !NKey.isPublicKey(NKey.Type.ACCOUNT, account)) {
            return CompletableFuture.completedFuture(asking);
        }
        CompletableFuture<TokenAuthenticator> search = new CompletableFuture<>();
        CompletableFuture<TokenAuthenticator> running = searches.putIfAbsent(account, search);
        if (running != null) {
            return running;
        }
        collect(Set.of(account), new HashMap<>(), asking.mode())
                .whenComplete((tokens, failure) -> {
                    if (failure == null && folder == null) {
                        found.putAll(tokens);
                        tokens.keySet().forEach(this::addToCache);
                    }
                })
                .whenCompleteAsync(
                        (tokens, failure) -> {
                            TokenAuthenticator next = asking;
                            if (failure != null) {
                                log.refused(
                                        Level.WARN,
                                        RefusalCause.ACCOUNT_NOT_LOADED.of("Account " + account
                                                + " could not be fetched from " + source + ": " + reason(failure)));
                            } else if (tokens.containsKey(account)) {
                                next = putInForce(tokens, ready, asking);
                            }
                            searches.remove(account);
                            search.complete(next);
                        },
                        ready.worker());
        return search;
    }

    /** Applies a newer JWT of a known account; returns whether the account is known. */
    boolean update(Token pushed, String token) {
        String account = pushed.subject();
        Renewal ready = renewal;
        if (ready == null || !found.containsKey(account) && !isInForce(account, ready)) {
            return false;
        }
        OperatorMode mode = ready.inForce().get().mode();
        new JwtOrder(mode.operators()).requireNotOlder(pushed, mode.tokenOf(account));
        String before = found.put(account, token);
        try {
            ready.renew().accept(Set.of(account));
            addToCache(account);
            return true;
        } catch (IllegalArgumentException e) {
            found.compute(account, (key, refused) -> before); // the server cannot work with the new one
            throw e;
        }
    }

    private static boolean isInForce(String account, Renewal ready) {
        return ready.inForce().get().mode().accounts().containsKey(account);
    }

    /** Removes accounts until they are signed again, and disconnects their users; returns how many have been signed again already. */
    int forget(Deletion deletion) {
        Renewal ready = renewal;
        if (ready == null || cache == null) {
            return 0;
        }
        OperatorMode mode = ready.inForce().get().mode();
        List<String> ended = deletion.accounts().stream()
                .filter(account -> !new JwtOrder(mode.operators()).isAfter(mode.tokenOf(account), deletion.issuedAt()))
                .toList();
        for (String account : ended) {
            cache.delete(account, deletion.issuedAt());
            found.remove(account);
        }
        ready.renew().accept(ended);
        return deletion.accounts().size() - ended.size();
    }

    private TokenAuthenticator putInForce(Map<String, String> tokens, Renewal ready, TokenAuthenticator asking) {
        Set<String> accounts = tokens.keySet();
        StoredAccounts kept = folder;
        try {
            if (kept != null) {
                kept.merge(tokens.values());
            }
            ready.renew().accept(accounts);
            return ready.inForce().get();
        } catch (RuntimeException e) { // any failure: clients are waiting for a result
            accounts.forEach(found::remove);
            log.refused(
                    Level.WARN,
                    RefusalCause.ACCOUNT_NOT_LOADED.of(
                            "The server cannot work with the accounts " + accounts + ": " + e.getMessage()));
            return asking;
        }
    }

    /** Adds the JWTs of accounts, and of those from which they import, to {@code tokens}. */
    private CompletableFuture<Map<String, String>> collect(
            Set<String> accounts, Map<String, String> tokens, OperatorMode mode) {
        Map<String, CompletableFuture<String>> answers = new HashMap<>();
        accounts.forEach(account -> answers.put(account, source.findOther(account, mode.tokenOf(account))));
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .thenCompose(all -> {
                    Set<String> exporters = new HashSet<>();
                    answers.forEach((account, answer) -> {
                        Token token = usable(account, answer.join(), mode);
                        if (token != null) {
                            tokens.put(account, answer.join());
                            token.nats()
                                    .path("imports")
                                    .forEach(each ->
                                            exporters.add(each.path("account").asString("")));
                        }
                    });
                    exporters.removeIf(account -> tokens.containsKey(account)
                            || accounts.contains(account)
                            || mode.accounts().containsKey(account)
                            || !NKey.isPublicKey(NKey.Type.ACCOUNT, account));
                    return exporters.isEmpty() || tokens.size() + exporters.size() > ACCOUNTS_OF_A_SEARCH_MAX
                            ? CompletableFuture.completedFuture(tokens)
                            : collect(exporters, tokens, mode);
                });
    }

    private @Nullable Token usable(String account, String text, OperatorMode mode) {
        if (text.isEmpty()) {
            return null;
        }
        try {
            Token token = Token.read(text, Token.Kind.ACCOUNT);
            if (token.subject().equals(account) && mode.operators().trusts(token.issuer())) {
                return isOutdated(token, text, mode) ? null : token;
            }
            log.refused(
                    Level.WARN,
                    RefusalCause.ACCOUNT_NOT_LOADED.of("The JWT from " + source + " for account " + account
                            + " is for another account, or no trusted operator has signed it"));
        } catch (InvalidTokenException e) {
            log.refused(
                    Level.WARN,
                    RefusalCause.ACCOUNT_NOT_LOADED.of("The JWT from " + source + " for account " + account
                            + " cannot be used: " + e.getMessage()));
        }
        return null;
    }

    /** A server that lags behind must not undo a revocation or a deletion. A directory checks that itself, and a web server is the only source. */
    private boolean isOutdated(Token offered, String text, OperatorMode mode) {
        return cache != null
                && (offered.issuedAt() <= cache.deletedAt(offered.subject())
                        || !new JwtOrder(mode.operators()).replaces(offered, text, mode.tokenOf(offered.subject())));
    }

    /** Looks up all previously resolved accounts again, one at a time: changes take effect, and users of deleted accounts are disconnected. */
    public void findAgain(OperatorMode mode) {
        StoredAccounts kept = folder;
        if (kept != null) {
            kept.countAgain();
        }
        Renewal ready = renewal;
        if (ready == null || found.isEmpty() || !source.hasAll()) {
            return;
        }
        CompletableFuture<?> last = CompletableFuture.completedFuture(null);
        Set<String> accounts = Set.copyOf(found.keySet());
        for (String account : accounts) {
            last = last.thenCompose(done -> source.find(account)).thenAccept(token -> {
                if (token.isEmpty()) {
                    found.remove(account);
                } else if (usable(account, token, mode) != null) {
                    found.put(account, token);
                }
            });
        }
        last.whenCompleteAsync(
                (done, failure) -> {
                    if (failure != null) {
                        log.refused(
                                Level.WARN,
                                RefusalCause.ACCOUNT_NOT_LOADED.of("Not all accounts could be fetched again from "
                                        + source + ": " + reason(failure)));
                    }
                    try {
                        ready.renew().accept(accounts);
                    } catch (IllegalArgumentException e) {
                        log.refused(
                                Level.WARN,
                                RefusalCause.ACCOUNT_NOT_LOADED.of(
                                        "The accounts that were fetched again cannot be used: " + e.getMessage()));
                    }
                },
                ready.worker());
    }
}
