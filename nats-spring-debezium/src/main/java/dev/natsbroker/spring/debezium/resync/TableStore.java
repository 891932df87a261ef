package dev.natsbroker.spring.debezium.resync;

import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.kv.BucketEntry;
import dev.natsbroker.spring.kv.KeyExistsException;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.RevisionMismatchException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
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
            if (changed.equals(old) || tryWrite(entry, json.writeValueAsBytes(changed))) {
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

    public void save(String table, ResyncReport report) {
        bucket.put(reportKey(table), json.writeValueAsBytes(report));
    }

    private TableStates statesIn(@Nullable BucketEntry<byte[]> entry) {
        return Objects.requireNonNullElse(valueOf(entry, TableStates.class), TableStates.NONE);
    }

    private <T> @Nullable T valueOf(@Nullable BucketEntry<byte[]> entry, Class<T> type) {
        byte[] value = entry == null ? null : entry.value();
        return value == null ? null : json.readValue(value, type);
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
