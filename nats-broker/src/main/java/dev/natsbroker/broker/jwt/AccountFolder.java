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
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores account JWTs, one file {@code <public key>.jwt} each, as nats-server does, so that either server can use the other's directory. Used
 * by one thread at a time.
 */
final class AccountFolder {
    private static final String SUFFIX = ".jwt";
    private static final String DELETED = ".deleted";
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
        Set<String> accounts = new HashSet<>();
        for (Path name : disk.list(options.directory())) {
            String file = String.valueOf(name.getFileName());
            String account = file.endsWith(SUFFIX) ? file.substring(0, file.length() - SUFFIX.length()) : "";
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
        disk.createDirectories(options.directory());
        SmallFiles.replaceDurably(
                disk, path(account), UNFINISHED, ByteBuffer.wrap(token.getBytes(StandardCharsets.UTF_8)));
        isInDoubt = false;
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
            disk.move(path, path.resolveSibling(path.getFileName() + DELETED));
        }
        disk.syncDirectory(options.directory());
    }

    /** The JWT that an account had when it was deleted, or null if none is stored. */
    @Nullable
    String deleted(String account) throws IOException {
        Path path = options.directory().resolve(account + SUFFIX + DELETED);
        return disk.exists(path) ? read(path) : null;
    }

    /** Why accounts may not be deleted, or null if they may. */
    @Nullable
    String refusesDeletion() {
        return options.allowDelete() ? null : "delete must be enabled in server config";
    }

    private Path path(String account) {
        return options.directory().resolve(account + SUFFIX);
    }
}
