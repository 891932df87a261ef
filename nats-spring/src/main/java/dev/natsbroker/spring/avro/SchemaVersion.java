package dev.natsbroker.spring.avro;

import org.apache.avro.Schema;

/**
 * A version of a record in a bucket.
 *
 * @param isRetired whether it is no longer compared with new versions, or with the classes of receivers
 */
public record SchemaVersion(String id, Schema schema, boolean isRetired) {
    /** As a key of the bucket. */
    String fingerprint() {
        return VersionIds.fingerprintIn(id);
    }

    SchemaVersion retired(boolean retired) {
        return new SchemaVersion(id, schema, retired);
    }
}
