package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.ResolverOptions;
import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The accounts that operators send to the running server, and take away: a folder keeps them. */
public final class KeptAccounts implements AccountRegistry {
    private final AccountFolder folder;
    private final Supplier<Map<String, String>> preloaded;
    private final Runnable onChange;

    /**
     * @param preloaded the tokens of {@code resolver_preload}, over which those of the folder win
     * @param onChange puts the accounts in force that the folder holds
     */
    public KeptAccounts(
            Disk disk, ResolverOptions options, Supplier<Map<String, String>> preloaded, Runnable onChange) {
        this.preloaded = preloaded;
        this.folder = new AccountFolder(disk, options);
        this.onChange = onChange;
    }

    /** What {@code nsc push} and {@code nsc pull} ask for. */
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
        try {
            SortedMap<String, String> all = new TreeMap<>(preloaded.get());
            all.putAll(folder.all());
            return all;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Update update(@Nullable String account, String text) {
        Token token = Token.readAccount(account, text);
        try {
            SortedMap<String, String> before = folder.all();
            folder.save(token.subject(), text.strip());
            putInForce(before);
            return new Update(token.subject(), "jwt updated");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void delete(List<String> accounts) {
        String refusal = folder.refusesDeletion();
        if (refusal != null) {
            throw new IllegalArgumentException(refusal);
        }
        try {
            SortedMap<String, String> before = folder.all();
            for (String account : accounts) {
                folder.delete(account);
            }
            putInForce(before);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Takes those tokens of another server that a trusted operator has signed later than what this one has, or has deleted.
     *
     * @return how many it has taken
     * @throws IllegalArgumentException if the server cannot work with them
     */
    public int merge(Collection<String> offered, List<String> trusted) {
        try {
            SortedMap<String, String> before = folder.all();
            Map<String, String> known = new HashMap<>(preloaded.get());
            known.putAll(before);
            Set<String> seen = new HashSet<>(known.values());
            int taken = 0;
            for (String text : offered) {
                Token token = seen.add(text) ? readOrNull(text) : null;
                if (token != null && trusted.contains(token.issuer()) && isNewer(token, known.get(token.subject()))) {
                    folder.save(token.subject(), text);
                    known.put(token.subject(), text);
                    taken++;
                }
            }
            if (taken > 0) {
                putInForce(before);
            }
            return taken;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isNewer(Token offered, @Nullable String present) throws IOException {
        String last = present == null ? folder.deleted(offered.subject()) : present;
        Token own = last == null ? null : readOrNull(last);
        return own == null || offered.issuedAt() > own.issuedAt();
    }

    private static @Nullable Token readOrNull(String text) {
        try {
            return Token.readAccount(null, text);
        } catch (IllegalArgumentException e) {
            return null; // one damaged file must not keep the other accounts back
        }
    }

    /** Takes a change back that the server cannot work with: its next start would fail. */
    private void putInForce(SortedMap<String, String> before) throws IOException {
        try {
            onChange.run();
        } catch (IllegalArgumentException e) {
            SortedMap<String, String> after = folder.all();
            for (String account : after.keySet()) {
                if (!before.containsKey(account)) {
                    folder.delete(account);
                }
            }
            for (Map.Entry<String, String> known : before.entrySet()) {
                if (!known.getValue().equals(after.get(known.getKey()))) {
                    folder.save(known.getKey(), known.getValue());
                }
            }
            throw e;
        }
    }
}
