package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.config.EncryptionOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.rules.ApiLevel;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.HexFormat;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The directory of a stream, a consumer or a Raft log. All methods block on disk I/O.
 *
 * @param disk the file layer
 * @param path the directory
 * @param account the account that its keys are derived for
 * @param name what its checksums are keyed by: {@code STREAM} or {@code STREAM/CONSUMER}
 * @param secrets the configured keys
 */
public record ForeignFolder(Disk disk, Path path, String account, String name, EncryptionOptions secrets) {
    /** More than a full block and the largest record. */
    static final int FILE_BYTES_MAX = 128 << 20;

    static final String META = "meta.inf";

    /** The name for messages. */
    public String label() {
        return label(account, name);
    }

    static String label(String account, String stream) {
        return "'" + account + " > " + stream + "'";
    }

    /** Another Raft group of the same server. */
    ForeignFolder siblingGroup(String group) {
        return new ForeignFolder(disk, path.resolveSibling(group), group, group, secrets);
    }

    byte[] read(Path file) throws IOException {
        long size = sizeOf(file);
        if (size > FILE_BYTES_MAX) {
            throw new ForeignDamageException(
                    file, "has " + size + " bytes, more than the " + FILE_BYTES_MAX + " allowed");
        }
        return disk.read(file);
    }

    long sizeOf(Path file) throws IOException {
        if (!disk.exists(file)) {
            throw new ForeignDamageException(file, "is missing");
        }
        try (DiskFile opened = disk.openExisting(file)) {
            return opened.size();
        }
    }

    /**
     * The key of the directory's small files; null if they are not encrypted.
     *
     * @throws TakeoverException if the configured keys do not open it
     */
    @Nullable
    ForeignKey key() throws IOException {
        Path file = path.resolve("meta.key");
        if (!disk.exists(file)) {
            return null;
        }
        // Without a current key, the copy would be stored in plain text.
        ForeignKey key = secrets.key() == null ? null : unwrap(file, name.replace('/', '.'));
        if (key == null) {
            throw new TakeoverException(file + " cannot be decrypted "
                    + (secrets.key() == null ? "without a key" : "with the configured keys")
                    + ": set jetstream.key, and prev_key after a rotation, as they were for nats-server."
                    + " If they are right, the file is damaged: move its directory out of the store");
        }
        return key;
    }

    @Nullable
    ForeignKey unwrap(Path file, String context) throws IOException {
        return ForeignKey.unwrap(file, read(file), secrets, account + context);
    }

    /** The content of a small file. nats-server leaves some in plain text when it encrypts a store, so one that does not open is returned as it is. */
    byte[] readSealed(Path file) throws IOException {
        byte[] bytes = read(file);
        ForeignKey key = key();
        return key == null ? bytes : Objects.requireNonNullElse(key.open(bytes), bytes);
    }

    /** Verifies the configuration file, and converts its JSON. */
    <T> T readMeta(Function<ObjectNode, T> convert) throws IOException {
        Path file = path.resolve(META);
        requireChecksum(file);
        byte[] json = readSealed(file);
        try {
            if (!(GoJson.tree(json) instanceof ObjectNode meta)) {
                throw new ForeignDamageException(file, "is not a JSON object");
            }
            String level = meta.path("metadata").path("_nats.req.level").asString("");
            if (!ApiLevel.isMet(level)) {
                throw TakeoverException.unknownVersion(file, "API level " + level);
            }
            return convert.apply(meta);
        } catch (JacksonException | GoJsonException | DateTimeException e) {
            throw new ForeignDamageException(file, "is not a valid configuration");
        }
    }

    private void requireChecksum(Path file) throws IOException {
        Path sum = path.resolve("meta.sum");
        byte[] bytes = read(file);
        String expected = HexFormat.of()
                .toHexDigits(Long.reverseBytes(
                        new HighwayHash(name).update(bytes, 0, bytes.length).digest()));
        if (disk.exists(sum) && !expected.equals(new String(read(sum), StandardCharsets.US_ASCII))) {
            throw new ForeignDamageException(file, "does not match meta.sum");
        }
    }

    static Instant timeOf(JsonNode text) {
        return OffsetDateTime.parse(text.asString("")).toInstant();
    }
}
