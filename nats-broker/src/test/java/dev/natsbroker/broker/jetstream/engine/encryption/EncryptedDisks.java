package dev.natsbroker.broker.jetstream.engine.encryption;

import dev.natsbroker.broker.config.EncryptionOptions;
import dev.natsbroker.broker.config.StoreCipher;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Encrypting disks for the tests of other packages. */
public final class EncryptedDisks {
    public static final EncryptionOptions OPTIONS = new EncryptionOptions("the first secret", null, null);

    private EncryptedDisks() {}

    /** Encrypts with a fixed key. */
    public static Disk over(Disk disk) {
        return over(disk, StoreCipher.AES, new ArrayList<>());
    }

    static Disk over(Disk disk, StoreCipher cipher, List<String> log) {
        return new EncryptedDisk(disk, new DataKey(cipher, new byte[DataKey.SECRET_BYTES]), logTo(log));
    }

    /** Reads the files of a store that was started with {@link #OPTIONS}. */
    public static Disk ofStore(Disk disk, Path root) throws IOException {
        return ofStore(disk, root, OPTIONS.key());
    }

    public static Disk ofStore(Disk disk, Path root, String key) throws IOException {
        ServerLog log = logTo(new ArrayList<>());
        StoreKeys keys = Objects.requireNonNull(new StoreKeyFile(disk, root, log).read(key));
        return new EncryptedDisk(disk, keys.current(), log);
    }

    static ServerLog logTo(List<String> lines) {
        return new ServerLog() {
            @Override
            public void write(Level level, String text) {
                lines.add(level + " " + text);
            }

            @Override
            public boolean isEnabled(Level level) {
                return true;
            }
        };
    }
}
