package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.ResolverOptions;
import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The accounts that operators push to and delete from the running server, stored in a directory. Thread-safe: logins add accounts, too. */
public final class StoredAccounts implements AccountRegistry {
    private final AccountFolder folder;
    private final Supplier<Map<String, String>> preloaded;
    private final Supplier<TrustedOperators> operators;
    private final Consumer<Collection<String>> onChange;
    private final long limit;
    private final Object lock = new Object();

    /** The accounts that count towards the limit; null until the directory has been listed. Changed under the lock. */
    private volatile @Nullable Set<String> counted;

    private interface FolderWork<T> {
        T run() throws IOException;
    }

    /**
     * @param limit how many accounts there may be, with the preloaded ones; 0 for any number
     * @param preloaded the JWTs of {@code resolver_preload}
     * @param onChange applies what the directory has for these accounts
     */
    public StoredAccounts(
            Disk disk,
            ResolverOptions options,
            long limit,
            Supplier<Map<String, String>> preloaded,
            Supplier<TrustedOperators> operators,
            Consumer<Collection<String>> onChange) {
        this.preloaded = preloaded;
        this.operators = operators;
        this.folder = new AccountFolder(disk, options);
        this.onChange = onChange;
        this.limit = limit;
    }

    /** The requests of {@code nsc push} and {@code nsc pull}. */
    @Override
    public List<String> requests() {
        return List.of(
                "CLAIMS.UPDATE",
                "CLAIMS.LIST",
                "CLAIMS.DELETE",
                "CLAIMS.PACK",
                "ACCOUNT.*.CLAIMS.UPDATE",
                "ACCOUNT.*.CLAIMS.LOOKUP");
    }

    @Override
    public SortedMap<String, String> all() {
        SortedMap<String, String> all = locked(folder::all);
        JwtOrder order = order();
        preloaded.get().forEach((account, text) -> all.merge(account, text, order::orPreloaded));
        return all;
    }

    /** Reads only one file: any client can trigger this by connecting. */
    @Override
    public String tokenOf(String account) {
        return locked(() -> Objects.requireNonNullElse(
                order().orPreloaded(folder.tokenOf(account), preloaded.get().get(account)), ""));
    }

    @Override
    public SortedMap<String, String> deletions() {
        return locked(() -> {
            SortedMap<String, String> requests = new TreeMap<>();
            for (String account : folder.deletedAccounts()) {
                String request = tokenOf(account).isEmpty() ? folder.deletionOf(account) : "";
                if (!request.isEmpty()) {
                    requests.put(account, request);
                }
            }
            return requests;
        });
    }

    @Override
    public Update update(@Nullable String account, String text) {
        Token token = Token.readAccount(account, text, verified -> true);
        return locked(() -> {
            String present = tokenOf(token.subject());
            if (!present.equals(text.strip())) {
                order().requireNotOlder(token, present);
            }
            if (isDeleted(token, present)) {
                throw new IllegalArgumentException("jwt was deleted, it must be re-issued");
            }
            if (save(Map.of(token.subject(), text.strip())) == 0) {
                throw new IllegalArgumentException("jwt store is full");
            }
            return new Update(token.subject(), "jwt updated");
        });
    }

    @Override
    public int delete(Deletion deletion) {
        String rejection = folder.refusesDeletion();
        if (rejection != null) {
            throw new IllegalArgumentException(rejection);
        }
        return locked(() -> {
            List<String> ended = deletion.accounts().stream()
                    .filter(account -> !order().isAfter(tokenOf(account), deletion.issuedAt()))
                    .toList();
            remove(Set.copyOf(ended));
            for (String account : ended) { // only now, since a deletion that is taken back must not spread
                folder.keepDeletion(account, deletion);
            }
            return deletion.accounts().size() - ended.size();
        });
    }

    private void remove(Set<String> accounts) throws IOException {
        Map<String, @Nullable String> before = new HashMap<>();
        try {
            for (String account : accounts) {
                before.put(account, folder.tokenOf(account));
                folder.delete(account);
                if (limit > 0 && !preloaded.get().containsKey(account)) {
                    counted().remove(account);
                }
            }
        } finally {
            putInForce(before);
        }
    }

    /** Whether another server's deletion could change anything here. Most have been applied, and need not be verified again. */
    public boolean lacksDeletion(String account, String request) {
        return folder.refusesDeletion() == null
                && NKey.isPublicKey(NKey.Type.ACCOUNT, account)
                && locked(() -> !tokenOf(account).isEmpty() || !request.equals(folder.deletionOf(account)));
    }

    /**
     * Merges another server's JWTs: accepts those that a trusted operator signed later than this server's JWT or deletion.
     *
     * @return the number of accepted JWTs
     * @throws IllegalArgumentException if the server cannot work with them, or the limit has left some out
     */
    public int merge(Collection<String> offered) {
        return locked(() -> {
            Map<String, String> newer = new TreeMap<>();
            for (String text : offered) {
                Token token = isKept(text) ? null : order().trusted(text);
                if (token != null
                        && isNewer(token, text, newer.getOrDefault(token.subject(), tokenOf(token.subject())))) {
                    newer.put(token.subject(), text);
                }
            }
            if (!newer.isEmpty() && save(newer) < newer.size()) {
                throw new IllegalArgumentException("jwt store is full: raise the resolver's limit of " + limit);
            }
            return newer.size();
        });
    }

    /** Most JWTs that other servers offer are already stored, and can be skipped without verifying their signatures. */
    private boolean isKept(String text) {
        try {
            return text.equals(tokenOf(Token.readAgain(text, Token.Kind.ACCOUNT).subject()));
        } catch (InvalidTokenException e) {
            return false;
        }
    }

    /** Applies the JWTs that fit within the limit; returns their number. If the disk fails, those that were saved until then are applied. */
    private int save(Map<String, String> tokens) throws IOException {
        if (limit > 0 && counted().size() >= limit && !counted().containsAll(tokens.keySet())) {
            countAgain(); // before a refusal: an administrator may have removed files
        }
        Map<String, @Nullable String> before = new HashMap<>();
        try {
            for (Map.Entry<String, String> token : tokens.entrySet()) {
                String account = token.getKey();
                if (reserve(account)) {
                    before.put(account, folder.tokenOf(account));
                    folder.save(account, token.getValue());
                }
            }
        } finally {
            putInForce(before);
        }
        return before.size();
    }

    /** Returns whether the account is within the limit, and counts it if so. */
    private boolean reserve(String account) throws IOException {
        if (limit == 0) {
            return true;
        }
        Set<String> accounts = counted();
        if (accounts.size() < limit) {
            accounts.add(account);
        }
        return accounts.contains(account);
    }

    private Set<String> counted() throws IOException {
        Set<String> accounts = counted;
        if (accounts == null) {
            accounts = folder.accounts();
            accounts.addAll(preloaded.get().keySet());
            counted = accounts;
        }
        return accounts;
    }

    /** Called after a reload, which may have found other files, or changed the preloaded accounts. Any thread. */
    void countAgain() {
        counted = null;
    }

    private <T> T locked(FolderWork<T> work) {
        synchronized (lock) {
            try {
                return work.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private JwtOrder order() {
        return new JwtOrder(operators.get());
    }

    private boolean isNewer(Token offered, String text, String present) throws IOException {
        return order().replaces(offered, text, present) && !isDeleted(offered, present);
    }

    /** A tombstone stays when its account is signed again, and then has no say. */
    private boolean isDeleted(Token offered, String present) throws IOException {
        return present.isEmpty() && offered.issuedAt() <= folder.deletedAt(offered.subject());
    }

    /** Rolls back a change that the server cannot work with: its next start would fail. */
    private void putInForce(Map<String, @Nullable String> before) throws IOException {
        if (before.isEmpty()) {
            return;
        }
        try {
            onChange.accept(before.keySet());
        } catch (IllegalArgumentException e) {
            countAgain();
            for (String account : before.keySet()) {
                String token = before.get(account);
                if (token == null) {
                    folder.discard(account);
                } else {
                    folder.save(account, token);
                }
            }
            throw e;
        }
    }
}
