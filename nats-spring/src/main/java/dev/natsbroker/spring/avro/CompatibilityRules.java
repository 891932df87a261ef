package dev.natsbroker.spring.avro;

import dev.natsbroker.spring.support.converter.AvroCompatibility;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

/**
 * Decides whether a schema fits the active versions of its record, which are given the oldest first. A refusal is a
 * {@link PayloadConversionException}.
 *
 * @param bucket how errors name the bucket
 */
record CompatibilityRules(AvroCompatibility compatibility, String bucket) {

    /** For a sender's schema that writes other data than all versions. */
    void checkNewFingerprint(Schema schema, List<SchemaVersion> versions) {
        for (SchemaVersion version : versions) {
            requireSameLogicalTypes(schema, version.schema());
            refuse(
                    SchemaChanges.ofLogicalTypes(version.schema(), schema),
                    schema,
                    "would be misread by",
                    version.id(),
                    "");
            requireReads(schema, version);
        }
        if (compatibility == AvroCompatibility.FULL) {
            versions.forEach(version -> requireReadBy(schema, version, versions));
        }
    }

    /** For a sender's schema that writes the same data as a version, and has other defaults or aliases. */
    void checkSameFingerprint(Schema schema, List<SchemaVersion> versions) {
        List<SchemaVersion> alike = withFingerprintOf(schema, versions);
        for (SchemaVersion version : versions) {
            requireSameLogicalTypes(schema, version.schema());
            if (!isChosenBreak(alike, version)) {
                requireReads(schema, version);
            }
        }
    }

    /** A receiver has to read every version, except for older ones with which its own has broken on purpose. */
    void checkReader(Schema reader, List<SchemaVersion> versions) {
        List<SchemaVersion> alike = withFingerprintOf(reader, versions);
        boolean isOlder = true;
        for (SchemaVersion version : versions) {
            requireSameLogicalTypes(reader, version.schema());
            isOlder &= !alike.contains(version);
            if (!isOlder || !isChosenBreak(alike, version)) {
                requireReads(reader, version);
            }
        }
    }

    /** Whether they are all registered beside the other version, although they cannot read it. */
    private static boolean isChosenBreak(List<SchemaVersion> alike, SchemaVersion other) {
        List<Schema> compared = alike.stream()
                .map(SchemaVersion::schema)
                .filter(each -> SchemaCompatibility.schemaNameEquals(each, other.schema()))
                .toList();
        return !compared.isEmpty() && compared.stream().noneMatch(each -> reads(each, other.schema()));
    }

    private static List<SchemaVersion> withFingerprintOf(Schema schema, List<SchemaVersion> versions) {
        String fingerprint = SchemaBucket.keyOf(schema);
        return versions.stream()
                .filter(each -> each.fingerprint().equals(fingerprint))
                .toList();
    }

    private static boolean reads(Schema reader, Schema writer) {
        return SchemaChanges.ofStructure(reader, writer).isEmpty();
    }

    private void requireReads(Schema reader, SchemaVersion version) {
        if (compatibility != AvroCompatibility.NONE) {
            refuse(
                    SchemaChanges.ofStructure(reader, version.schema()),
                    reader,
                    "cannot read",
                    version.id(),
                    ". If that version is no longer sent and its messages are handled, " + howToRetire(version)
                            + ". If this application gets none of them, set nats.avro.compatibility=none");
        }
    }

    private void requireReadBy(Schema schema, SchemaVersion version, List<SchemaVersion> versions) {
        List<String> changes = SchemaChanges.ofStructure(version.schema(), schema);
        if (changes.isEmpty()) {
            return;
        }
        String remedy = withFingerprintOf(version.schema(), versions).stream()
                .filter(other -> reads(other.schema(), schema))
                .findFirst()
                .map(other -> "Version " + other.id() + " can read it")
                .orElse("If a field or an enum needs a default, first deploy a version that only adds it");
        refuse(
                changes,
                schema,
                "cannot be read by",
                version.id(),
                ". " + remedy + ". Once no receiver has version " + version.id() + ", " + howToRetire(version)
                        + ", or set nats.avro.compatibility=backward");
    }

    private static String howToRetire(SchemaVersion version) {
        return "retire it with DELETE /actuator/natsschemas/" + version.schema().getFullName() + "/" + version.id()
                + " in any application that registers schemas";
    }

    void requireSameLogicalTypes(Schema reader, Schema writer) {
        refuse(
                SchemaChanges.ofLogicalTypes(reader, writer),
                reader,
                "would misread",
                VersionIds.of(writer),
                ". A logical type cannot change; add a field with another name");
    }

    private void refuse(List<String> changes, Schema schema, String relation, String version, String advice) {
        if (!changes.isEmpty()) {
            throw new PayloadConversionException(
                    "This application's " + schema.getFullName() + " " + relation + " version " + version + " in "
                            + bucket + ": " + String.join("; ", changes) + advice,
                    null);
        }
    }
}
