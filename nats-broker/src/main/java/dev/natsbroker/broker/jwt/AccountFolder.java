package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.ResolverOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores account JWTs, one file {@code <public key>.jwt} each, as nats-server does, so that either server can use the other's directory. Used
 * by one thread at a time.
 *
 * <p>A deleted account has the tombstone {@code <public key>.jwt.deleted}. That holds either its last JWT, which is all that 0.10.0 and nats-server
 * before 2.15.4 can read, or the signed request for its deletion. If there is a last JWT, the request is in {@code <public key>.jwt.deletion}.
 */
final class AccountFolder {
    private static final String SUFFIX = ".jwt";
    private static final String DELETED = ".deleted";
    private static final String REQUEST = ".deletion";
    private static final String UNFINISHED = ".new";

    private final Disk disk;
    private final ResolverOptions options;

    /** Whether the last write has failed, so that a file may exist and not be durable. */
    private boolean isInDoubt;

    AccountFolder(Disk disk, ResolverOptions options) {
        this.disk = disk;
        this.options = options;
    }

    /** All JWTs by the public keys of their accounts. */
    SortedMap<String, String> all() throws IOException {
        SortedMap<String, String> tokens = new TreeMap<>();
        for (String account : accounts()) {
            tokens.put(account, read(path(account)));
        }
        return tokens;
    }

    /** The public keys of all accounts. */
    Set<String> accounts() throws IOException {
        return accountsWith(SUFFIX);
    }

    /** The public keys of the accounts that have a tombstone, some of which may have been signed again. */
    Set<String> deletedAccounts() throws IOException {
        return accountsWith(SUFFIX + DELETED);
    }

    private Set<String> accountsWith(String suffix) throws IOException {
        Set<String> accounts = new HashSet<>();
        for (Path name : disk.list(options.directory())) {
            String file = String.valueOf(name.getFileName());
            String account = file.endsWith(suffix) ? file.substring(0, file.length() - suffix.length()) : "";
            if (NKey.isPublicKey(NKey.Type.ACCOUNT, account)) {
                accounts.add(account);
            }
        }
        return accounts;
    }

    /** The JWT of an account, or null if none is stored. */
    @Nullable
    String tokenOf(String account) throws IOException {
        return NKey.isPublicKey(NKey.Type.ACCOUNT, account) && disk.exists(path(account)) ? read(path(account)) : null;
    }

    private String read(Path path) throws IOException {
        try (DiskFile file = disk.openExisting(path)) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(bytes, 0);
            return new String(bytes.array(), StandardCharsets.UTF_8).strip();
        }
    }

    /** Stores a JWT, replacing the account's previous one. It survives a power loss once this returns. */
    void save(String account, String token) throws IOException {
        if (!isInDoubt && token.equals(tokenOf(account))) {
            return;
        }
        isInDoubt = true;
        write(path(account), token);
        isInDoubt = false;
    }

    private void write(Path path, String text) throws IOException {
        disk.createDirectories(options.directory());
        SmallFiles.replaceDurably(disk, path, UNFINISHED, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Deletes an account, if it is there. */
    void delete(String account) throws IOException {
        Path path = path(account);
        if (!NKey.isPublicKey(NKey.Type.ACCOUNT, account)
                || !disk.exists(path)) { // a request must not name other files
            return;
        }
        if (options.hardDelete()) {
            disk.delete(path);
        } else {
            disk.move(path, path(account, DELETED));
        }
        disk.syncDirectory(options.directory());
    }

    /** Takes back the first JWT of an account. It was never in effect, so it leaves no tombstone. */
    void discard(String account) throws IOException {
        if (disk.exists(path(account))) {
            disk.delete(path(account));
            disk.syncDirectory(options.directory());
        }
    }

    /** Keeps the request that has deleted an account, unless a later one is there, or deletions are to leave nothing. */
    void keepDeletion(String account, Deletion deletion) throws IOException {
        if (options.hardDelete()
                || !NKey.isPublicKey(NKey.Type.ACCOUNT, account)
                || JwtOrder.issuedAt(deletionOf(account), Token.Kind.GENERIC) >= deletion.issuedAt()) {
            return;
        }
        boolean hasJwt = JwtOrder.issuedAt(tombstone(account, DELETED), Token.Kind.ACCOUNT) != JwtOrder.NEVER;
        write(path(account, hasJwt ? REQUEST : DELETED), deletion.text());
    }

    /** The latest request that has deleted an account; empty if none is kept. */
    String deletionOf(String account) throws IOException {
        String latest = "";
        for (String text : List.of(tombstone(account, DELETED), tombstone(account, REQUEST))) {
            if (JwtOrder.issuedAt(text, Token.Kind.GENERIC) > JwtOrder.issuedAt(latest, Token.Kind.GENERIC)) {
                latest = text;
            }
        }
        return latest;
    }

    /** Up to when the JWTs of an account are deleted, in seconds since 1970; {@link JwtOrder#NEVER} without a tombstone. */
    long deletedAt(String account) throws IOException {
        return Math.max(
                JwtOrder.issuedAt(deletionOf(account), Token.Kind.GENERIC),
                JwtOrder.issuedAt(tombstone(account, DELETED), Token.Kind.ACCOUNT));
    }

    private String tombstone(String account, String suffix) throws IOException {
        return disk.exists(path(account, suffix)) ? read(path(account, suffix)) : "";
    }

    /** Why accounts may not be deleted, or null if they may. */
    @Nullable
    String refusesDeletion() {
        return options.allowDelete() ? null : "delete must be enabled in server config";
    }

    private Path path(String account) {
        return path(account, "");
    }

    private Path path(String account, String suffix) {
        return options.directory().resolve(account + SUFFIX + suffix);
    }
}
