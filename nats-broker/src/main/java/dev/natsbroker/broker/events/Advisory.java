package dev.natsbroker.broker.events;

import tools.jackson.core.JsonGenerator;

/** An event that is published in the account that it concerns. Immutable. */
public interface Advisory {
    /** The subject prefix of all JetStream advisories. */
    String PREFIX = "$JS.EVENT.ADVISORY.";

    /** The type prefix of JetStream advisories. */
    String TYPE_PREFIX = "io.nats.jetstream.advisory.v1.";

    /** The subject that it is published to. */
    String subject();

    /** The full type name. */
    String type();

    /** Writes the fields between the timestamp and the domain. */
    void writeFields(JsonGenerator json);
}
