package dev.natsbroker.spring.debezium.resync;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.kv.BucketEntry;
import dev.natsbroker.spring.kv.KeyExistsException;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.RevisionMismatchException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The states of a source's tables and the reports of their resyncs, in the bucket of positions. They have keys of their own, because any instance may
 * request a resync, and because one of release 0.5.0 would drop them from the position. Thread-safe; calls block.
 */
public final class TableStore {
    private final KeyValueBucket<byte[]> bucket;
    private final JsonMapper json;
    private final String source;

    public TableStore(KeyValueBucket<byte[]> bucket, JsonMapper json, String source) {
        this.bucket = bucket;
        this.json = json;
        this.source = source;
    }

    public TableStates read() {
        return statesIn(entry(statesKey()));
    }

    /** Applies the change to the latest states, several times if others write too. */
    public TableStates update(UnaryOperator<TableStates> change) {
        while (true) {
            BucketEntry<byte[]> entry = entry(statesKey());
            TableStates old = statesIn(entry);
            TableStates changed = change.apply(old);
            if (changed.equals(old) || tryWrite(entry, bytesOf(changed))) {
                return changed;
            }
        }
    }

    private boolean tryWrite(@Nullable BucketEntry<byte[]> old, byte[] value) {
        try {
            if (old == null) {
                bucket.create(statesKey(), value);
            } else {
                bucket.update(statesKey(), value, old.revision());
            }
            return true;
        } catch (RevisionMismatchException | KeyExistsException e) {
            return false;
        }
    }

    /** Null before the table's first resync. */
    public @Nullable ResyncReport reportOf(String table) {
        return valueOf(entry(reportKey(table)), ResyncReport.class);
    }

    /** Replaces the report, or deletes it for a table that is gone. */
    public void save(String table, @Nullable ResyncReport report) {
        if (report == null) {
            bucket.delete(reportKey(table));
        } else {
            bucket.put(reportKey(table), bytesOf(report));
        }
    }

    /** Compressed, so that the states of many thousand tables fit into one message. */
    private byte[] bytesOf(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream zipped = new GZIPOutputStream(bytes)) {
            zipped.write(json.writeValueAsBytes(value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private TableStates statesIn(@Nullable BucketEntry<byte[]> entry) {
        return Objects.requireNonNullElse(valueOf(entry, TableStates.class), TableStates.NONE);
    }

    private <T> @Nullable T valueOf(@Nullable BucketEntry<byte[]> entry, Class<T> type) {
        byte[] value = entry == null ? null : entry.value();
        if (entry == null || value == null) {
            return null;
        }
        try (GZIPInputStream zipped = new GZIPInputStream(new ByteArrayInputStream(value))) {
            return json.readValue(zipped, type);
        } catch (IOException | JacksonException e) {
            throw new NatsException(
                    "The key '" + entry.key() + "' beside the source's position cannot be read: " + e.getMessage()
                            + "; delete it, and resync all tables",
                    e);
        }
    }

    private @Nullable BucketEntry<byte[]> entry(String key) {
        try {
            return bucket.getEntry(key);
        } catch (BucketNotFoundException e) {
            return null;
        }
    }

    private String statesKey() {
        return source + ".tables";
    }

    private String reportKey(String table) {
        return source + ".reports." + Base64.getUrlEncoder().encodeToString(table.getBytes(StandardCharsets.UTF_8));
    }
}
