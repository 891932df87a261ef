package dev.natsbroker.spring.avro;

import dev.natsbroker.spring.avro.SchemaBucket.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.avro.Schema;

/**
 * The versions of one record, as they were read from a bucket. An instance serves one change, on one thread.
 *
 * <p>The list of fingerprints is part of the bucket's published format, old buckets have nothing else, and the previous release takes a
 * version in it for active. So a change writes the history and then that list, each by compare-and-set, and a version counts while either has
 * it. A change that is half done therefore makes no check more lenient, and can be repeated.
 */
final class RecordHistory {
    private static final String RETIRED = " retired";

    private final SchemaBucket bucket;
    private final Entry fingerprints;
    private final Entry history;
    private final List<SchemaVersion> versions = new ArrayList<>();

    RecordHistory(SchemaBucket bucket, String record) {
        this.bucket = bucket;
        this.fingerprints = bucket.fingerprintsOf(record);
        this.history = bucket.historyOf(record);
        history.lines().forEach(this::readVersion);
        fingerprints.lines().forEach(this::readFingerprint);
    }

    /** A version no longer counts if its key, or that of its fingerprint, was deleted. */
    private void readVersion(String line) {
        String id = line.split(" ", 2)[0];
        Schema schema = bucket.schemaIn(bucket.get(id));
        if (schema != null && !bucket.get(VersionIds.fingerprintIn(id)).text().isEmpty()) {
            versions.add(new SchemaVersion(id, schema, line.endsWith(RETIRED)));
        }
    }

    /** A fingerprint that is listed without an active version may stand for any of its versions. */
    private void readFingerprint(String fingerprint) {
        if (versions.stream().noneMatch(each -> each.fingerprint().equals(fingerprint))) {
            Schema schema = bucket.schemaIn(bucket.get(fingerprint));
            if (schema != null) {
                versions.add(new SchemaVersion(VersionIds.of(schema), schema, false));
            }
        } else if (activeWith(fingerprint).isEmpty()) {
            versions.replaceAll(each -> each.fingerprint().equals(fingerprint) ? each.retired(false) : each);
        }
    }

    /** The oldest first. */
    List<SchemaVersion> all() {
        return List.copyOf(versions);
    }

    List<SchemaVersion> active() {
        return versions.stream().filter(each -> !each.isRetired()).toList();
    }

    List<SchemaVersion> activeWith(String fingerprint) {
        return active().stream()
                .filter(each -> each.fingerprint().equals(fingerprint))
                .toList();
    }

    boolean isActive(String id) {
        return active().stream().anyMatch(each -> each.id().equals(id));
    }

    boolean isListed(String fingerprint) {
        return fingerprints.lines().contains(fingerprint);
    }

    /** @throws dev.natsbroker.spring.kv.RevisionMismatchException if the record has changed since it was read */
    void add(SchemaVersion version) {
        if (!isActive(version.id())) {
            versions.removeIf(each -> each.id().equals(version.id()));
            versions.add(version);
        }
        writeHistory();
        if (!isListed(version.fingerprint())) {
            write(fingerprints, Stream.concat(fingerprints.lines().stream(), Stream.of(version.fingerprint())));
        }
    }

    /** @throws dev.natsbroker.spring.kv.RevisionMismatchException if the record has changed since it was read */
    void retire(String id) {
        String fingerprint = VersionIds.fingerprintIn(id);
        versions.replaceAll(each -> each.id().equals(id) ? each.retired(true) : each);
        writeHistory();
        List<SchemaVersion> left = activeWith(fingerprint);
        if (left.isEmpty()) {
            write(fingerprints, fingerprints.lines().stream().filter(each -> !each.equals(fingerprint)));
        } else {
            // It reads the same data, and is what a reader of the list alone compares with.
            bucket.replace(bucket.get(fingerprint), left.get(0).schema().toString());
        }
    }

    private void writeHistory() {
        for (SchemaVersion version : versions) {
            Entry entry = bucket.get(version.id());
            if (entry.text().isEmpty()) {
                bucket.replace(entry, version.schema().toString());
            }
        }
        write(history, versions.stream().map(each -> each.id() + (each.isRetired() ? RETIRED : "")));
    }

    private void write(Entry list, Stream<String> lines) {
        bucket.replace(list, String.join("\n", lines.toList()));
    }
}
