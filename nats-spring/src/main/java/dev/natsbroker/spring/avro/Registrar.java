package dev.natsbroker.spring.avro;

import dev.natsbroker.spring.avro.SchemaBucket.Entry;
import dev.natsbroker.spring.kv.RevisionMismatchException;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import java.util.ArrayList;
import java.util.List;
import org.apache.avro.Schema;

/**
 * Checks schemas against the versions in a bucket, adds them and retires them. A record's versions are changed by compare-and-set, so of two
 * senders with conflicting schemas the second sees the first. Thread-safe.
 *
 * @param mayWrite false if schemas are only checked
 */
record Registrar(SchemaBucket bucket, CompatibilityRules rules, boolean mayWrite) {
    private static final int ATTEMPTS = 20;

    /**
     * @param isForwarded whether the schema has come from the bucket with a generic record, so that its defaults are not the sender's
     * @throws PayloadConversionException if the schema is refused
     */
    void register(Schema schema, boolean isForwarded) {
        SchemaVersion version = new SchemaVersion(VersionIds.of(schema), schema, false);
        repeatIfOvertaken(() -> tryToRegister(version, isForwarded));
    }

    private void tryToRegister(SchemaVersion version, boolean isForwarded) {
        Schema schema = version.schema();
        RecordHistory history = historyOf(schema.getFullName());
        Entry entry = bucket.get(version.fingerprint());
        Schema stored = bucket.schemaIn(entry);
        if (stored != null) {
            rules.requireSameLogicalTypes(schema, stored);
        }
        boolean isListed = history.isListed(version.fingerprint());
        if (!isListed) {
            rules.checkNewFingerprint(schema, activeFor(schema, history));
        } else if (stored != null && (isForwarded || history.isActive(version.id()))) {
            return; // not checked against later versions, so that its sender can always start again
        } else if (stored != null) {
            rules.checkSameFingerprint(schema, activeFor(schema, history));
        }
        if (mayWrite) {
            if (stored == null) {
                bucket.replace(entry, schema.toString());
            }
            history.add(version);
        } else if (stored == null || !isListed) {
            throw new PayloadConversionException(
                    "This version of " + schema.getFullName() + " is not in " + bucket + " or is retired, and this"
                            + " application only checks schemas; first run it once with nats.avro.register=true",
                    null);
        }
    }

    /** @throws PayloadConversionException if a receiver with this schema would misread a registered version, or fail on it */
    void checkReader(Schema reader) {
        rules.checkReader(reader, activeFor(reader, historyOf(reader.getFullName())));
    }

    /** @throws IllegalArgumentException if the record has no such version, or this application may not write */
    void retire(String record, String id) {
        if (!mayWrite) {
            throw new IllegalArgumentException(
                    "This application only checks schemas; retire the version in one with nats.avro.register=true");
        }
        repeatIfOvertaken(() -> {
            RecordHistory history = historyOf(record);
            List<String> ids = history.all().stream().map(SchemaVersion::id).toList();
            if (!ids.contains(id)) {
                throw new IllegalArgumentException(
                        "Record '" + record + "' has no version '" + id + "' in " + bucket + "; it has " + ids);
            }
            history.retire(id);
        });
    }

    boolean isRetired(Schema schema) {
        String id = VersionIds.of(schema);
        return historyOf(schema.getFullName()).all().stream()
                .anyMatch(each -> each.isRetired() && each.id().equals(id));
    }

    RecordHistory historyOf(String record) {
        return new RecordHistory(bucket, record);
    }

    /** The oldest first, beginning with those of the record's former names. */
    private List<SchemaVersion> activeFor(Schema record, RecordHistory history) {
        List<SchemaVersion> versions = new ArrayList<>();
        record.getAliases().forEach(alias -> versions.addAll(historyOf(alias).active()));
        versions.addAll(history.active());
        return versions;
    }

    private void repeatIfOvertaken(Runnable change) {
        for (int attempt = 1; ; attempt++) {
            try {
                change.run();
                return;
            } catch (RevisionMismatchException overtaken) {
                if (attempt == ATTEMPTS) {
                    throw new SchemaUnavailableException("Other senders keep changing " + bucket, overtaken);
                }
            }
        }
    }
}
