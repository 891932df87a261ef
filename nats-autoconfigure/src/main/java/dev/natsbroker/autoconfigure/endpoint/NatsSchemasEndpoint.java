package dev.natsbroker.autoconfigure.endpoint;

import dev.natsbroker.spring.avro.BucketSchemaRegistry;
import dev.natsbroker.spring.avro.SchemaVersion;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apiguardian.api.API;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;

/**
 * Actuator endpoint for the Avro schemas in the bucket: {@code GET /actuator/natsschemas} lists the versions of all records, and {@code DELETE
 * /actuator/natsschemas/<record>/<id>} retires one.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@Endpoint(id = "natsschemas")
public final class NatsSchemasEndpoint {
    private final BucketSchemaRegistry registry;

    NatsSchemasEndpoint(BucketSchemaRegistry registry) {
        this.registry = registry;
    }

    /** Lists the versions by the full name of their record, the oldest first. */
    @ReadOperation
    public Map<String, List<VersionDescriptor>> versions() {
        Map<String, List<VersionDescriptor>> all = new TreeMap<>();
        registry.versions()
                .forEach((record, versions) -> all.put(
                        record, versions.stream().map(VersionDescriptor::of).toList()));
        return all;
    }

    /**
     * Ends the comparison of new versions and of receivers with a version. Its schema stays in the bucket.
     *
     * @throws InvalidEndpointRequestException if there is no such version, or the application only checks schemas
     */
    @DeleteOperation
    public void retire(@Selector String record, @Selector String id) {
        try {
            registry.retire(record, id);
        } catch (IllegalArgumentException e) {
            String reason = String.valueOf(e.getMessage());
            throw new InvalidEndpointRequestException(reason, reason, e);
        }
    }

    /**
     * A version of a record.
     *
     * @param id its fingerprint, a hyphen, and a hash of its defaults, aliases and logical types
     * @param retired whether it is retired
     * @param schema its schema as JSON
     */
    public record VersionDescriptor(String id, boolean retired, String schema) {
        static VersionDescriptor of(SchemaVersion version) {
            return new VersionDescriptor(
                    version.id(), version.isRetired(), version.schema().toString());
        }
    }
}
