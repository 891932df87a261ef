package dev.natsbroker.broker.events;

/** An event that is published in the account that it concerns. Its components are its members. Immutable. */
public interface Advisory {
    /** The subject prefix of all JetStream advisories. */
    String PREFIX = "$JS.EVENT.ADVISORY.";

    /** The type prefix of JetStream advisories. */
    String TYPE_PREFIX = "io.nats.jetstream.advisory.v1.";

    /** The subject that it is published to. */
    String subject();

    /** The full type name. */
    String type();

    /** The object with the members between the timestamp and the domain. */
    default Object members() {
        return this;
    }
}
