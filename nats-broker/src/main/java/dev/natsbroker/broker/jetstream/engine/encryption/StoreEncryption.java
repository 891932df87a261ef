package dev.natsbroker.broker.jetstream.engine.encryption;

import dev.natsbroker.broker.config.EncryptionOptions;
import dev.natsbroker.broker.config.StoreCipher;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.engine.disk.KeptJournal;
import dev.natsbroker.broker.jetstream.engine.disk.OwnFiles;
import dev.natsbroker.broker.jetstream.engine.disk.StartReport;
import dev.natsbroker.broker.jetstream.engine.disk.StoreRoot;
import dev.natsbroker.broker.jetstream.journal.legacy.DowngradeGuard;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.text.NativeText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks the configured keys against a store, and converts the store to them. Used once, by the thread that starts the server. */
public final class StoreEncryption {
    private static final String KEYS_LOST =
            "its files .keys/store.keys and store.keys.copy are both missing or damaged: restore one of them"
                    + " from a backup, or start with an empty store_dir";

    private final Disk disk;
    private final StoreRoot root;
    private final EncryptionOptions options;
    private final ServerLog log;
    private final OwnFiles own;
    private final StoreKeyFile keyFile;

    /**
     * A store that is ready for its recovery.
     *
     * @param disk reads and writes its files
     * @param cipher null if it is plain
     */
    public record Opened(Disk disk, @Nullable StoreCipher cipher) {}

    /** @param disk the disk without encryption */
    public StoreEncryption(Disk disk, StoreRoot root, EncryptionOptions options, ServerLog log) {
        this.disk = disk;
        this.root = root;
        this.options = options;
        this.log = log;
        this.own = root.ownFiles();
        this.keyFile = new StoreKeyFile(disk, root.path(), log);
    }

    /**
     * Blocks until all files are encrypted as configured.
     *
     * @throws IOException if the keys do not open the store, which is unchanged then; or if the disk fails
     */
    public Opened open() throws IOException {
        String secret = options.key();
        if (secret == null) {
            requirePlain("no key is configured: set jetstream.key to its key");
            return new Opened(disk, null);
        }
        DataKey key = keyFor(secret);
        return new Opened(new EncryptedDisk(disk, key, log), key.cipher());
    }

    private DataKey keyFor(String secret) throws IOException {
        String previousSecret = options.previousKey();
        DataKey key = openWith(secret, secret);
        if (key == null && previousSecret != null) {
            key = openWith(previousSecret, secret);
        }
        if (key == null) {
            key = openWithGarbled(secret, previousSecret);
        }
        if (key != null) {
            return key;
        }
        requirePlain((previousSecret == null
                        ? "jetstream.key does not open it"
                        : "neither jetstream.key nor prev_key opens it")
                + ": set key to the store's key; to change that, set prev_key to it and key to the new one");
        requirePlainFiles();
        return replace(null, secret);
    }

    /** Returns null if {@code secret} does not open the store. Otherwise {@code wanted} opens it afterwards. */
    private @Nullable DataKey openWith(String secret, String wanted) throws IOException {
        StoreKeys keys = keyFile.read(secret);
        if (keys == null) {
            return null;
        }
        DataKey key = resume(keys, secret);
        return secret.equals(wanted) && cipherAfter(key) == key.cipher() ? key : replace(key, wanted);
    }

    /** Up to 0.5.0, a server without a locale lost the letters beyond ASCII of a key from the environment, and encrypted with the rest. */
    private @Nullable DataKey openWithGarbled(String secret, @Nullable String previousSecret) throws IOException {
        DataKey key = previousSecret == null ? null : openWith(NativeText.garbled(previousSecret), secret);
        String garbled = NativeText.garbled(secret);
        if (key != null || garbled.equals(secret)) {
            return key;
        }
        key = openWith(garbled, garbled);
        if (key != null) {
            log.warn("JetStream: only the ASCII characters of jetstream.key protect the store, because it was encrypted"
                    + " without a UTF-8 locale: start once with prev_key set to the same value");
        }
        return key;
    }

    /** A store that was never used is not bound to its key, which may have been mistyped at a start that then failed. */
    private void requirePlain(String problem) throws IOException {
        if (!keyFile.exists() && !DowngradeGuard.exists(disk, root.journal())) {
            return;
        }
        boolean hasKeys = keyFile.isReadable();
        if (own.wasUsed()) {
            throw refusal(hasKeys ? problem : KEYS_LOST);
        }
        own.deleteJournals();
        keyFile.delete();
    }

    /** Streams that were copied from an encrypted store without its keys must not be encrypted a second time. */
    private void requirePlainFiles() throws IOException {
        for (Path path : own.descriptions()) {
            if (SectorCipher.isSector(disk.read(path))) {
                throw refusal(KEYS_LOST);
            }
        }
    }

    private IOException refusal(String problem) {
        return new IOException(
                "The JetStream store " + root.path() + " is encrypted, but " + problem + ". Nothing was changed");
    }

    private StoreCipher cipherAfter(@Nullable DataKey previous) {
        return Objects.requireNonNullElse(options.cipher(), previous == null ? StoreCipher.AES : previous.cipher());
    }

    private DataKey resume(StoreKeys keys, String secret) throws IOException {
        disk.delete(root.reserve()); // what follows may need the space; the recovery restores it
        keyFile.repair();
        return complete(keys, secret);
    }

    /** The files get a new data key, so that the former secret and an old copy of the key file do not open them. */
    private DataKey replace(@Nullable DataKey previous, String secret) throws IOException {
        requireAllStreams();
        StoreKeys keys = new StoreKeys(DataKey.generate(cipherAfter(previous)), true, previous);
        long needed = new StoreConversion(disk, keys, log).bytesNeeded(own);
        long usable = needed == 0 ? 0 : root.usableBytes();
        if (needed > usable) {
            throw new IOException("Encrypting the JetStream store " + root.path() + " needs " + StartReport.size(needed)
                    + " of free space, but there is " + StartReport.size(usable)
                    + ": free some space, or start with the previous configuration");
        }
        disk.delete(root.reserve());
        keyFile.write(keys, secret);
        return complete(keys, secret);
    }

    /** No key would open a stream that has missed the conversion. */
    private void requireAllStreams() throws IOException {
        List<Path> missing = new ArrayList<>(KeptJournal.filesIn(disk, root.keptJournal()));
        root.unreachable().forEach(stream -> missing.add(stream.directory()));
        if (!missing.isEmpty()) {
            throw new IOException("The JetStream store " + root.path()
                    + " cannot get a new key or cipher while a stream is missing: bring it back and start once with the previous"
                    + " configuration, or give it up by deleting " + missing.get(0) + ". Nothing was changed");
        }
    }

    private DataKey complete(StoreKeys keys, String secret) throws IOException {
        DowngradeGuard.write(disk, root.journal());
        if (keys.isConverting()) {
            boolean isRotation = keys.previous() != null;
            log.info("JetStream: encrypting the store in " + root.path()
                    + (isRotation ? " with its new key or cipher" : ""));
            new StoreConversion(disk, keys, log).run(own);
            keyFile.write(new StoreKeys(keys.current(), false, null), secret);
            log.info("JetStream: the store is encrypted" + (isRotation ? ", and does not need prev_key" : ""));
        }
        return keys.current();
    }
}
