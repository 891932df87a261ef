package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.support.converter.AvroCompatibility;
import java.util.ArrayList;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Avro schemas in a key-value bucket.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class AvroProperties {
    /** Name of the bucket in which senders register schemas and receivers look them up. */
    private @Nullable String schemaBucket;

    /** Generated classes to register at startup, besides those that listeners return. */
    private List<Class<?>> classes = new ArrayList<>();

    /** Compatibility that a new version of a record must have with all earlier ones. */
    private AvroCompatibility compatibility = AvroCompatibility.FULL;

    /** Whether to add schemas to the bucket. If not, only those that it has can be sent. */
    private boolean register = true;

    public @Nullable String getSchemaBucket() {
        return schemaBucket;
    }

    public void setSchemaBucket(@Nullable String schemaBucket) {
        this.schemaBucket = schemaBucket;
    }

    public List<Class<?>> getClasses() {
        return classes;
    }

    public void setClasses(List<Class<?>> classes) {
        this.classes = classes;
    }

    public AvroCompatibility getCompatibility() {
        return compatibility;
    }

    public void setCompatibility(AvroCompatibility compatibility) {
        this.compatibility = compatibility;
    }

    public boolean isRegister() {
        return register;
    }

    public void setRegister(boolean register) {
        this.register = register;
    }
}
