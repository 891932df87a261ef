package dev.natsbroker.broker.jetstream.model;

/** Whether the servers that hold a stream, or may get it, remember its producers. Releases before 0.5.0 do not. */
public enum ProducerSupport {
    /** All do. */
    COMPLETE,
    /** One that is offline may not: the stream gives out no keys. */
    UNCERTAIN,
    /** One that is online does not: the stream also forgets the producers that it has. */
    LACKING
}
