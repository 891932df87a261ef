package dev.natsbroker.broker.config;

/**
 * Thread and network transport settings of the engine; they have no nats.conf key.
 *
 * @param eventLoops the number of threads that serve connections; 0 for a default based on the machine
 * @param transport network transport
 */
public record EngineOptions(int eventLoops, Transport transport) {

    /** Validates the ranges and copies the collections. */
    public EngineOptions {
        if (eventLoops < 0) {
            throw new IllegalArgumentException("event loops " + eventLoops
                    + " is out of range: use 1 or more, or 0 for a default based on the machine");
        }
    }

    /** Returns the default options. */
    public static EngineOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.eventLoops = eventLoops;
        builder.transport = transport;
        return builder;
    }

    /** The network transports of the engine. */
    public enum Transport {
        /** The best available transport. */
        AUTO,
        /** Linux epoll. */
        EPOLL,
        /** Linux io_uring. Not supported: a broker rejects options that select it. */
        IO_URING,
        /** The JDK's portable NIO transport. */
        NIO
    }

    /** Builds {@link EngineOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private int eventLoops;
        private Transport transport = Transport.AUTO;

        private Builder() {}

        public Builder eventLoops(int eventLoops) {
            this.eventLoops = eventLoops;
            return this;
        }

        public Builder transport(Transport transport) {
            this.transport = transport;
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public EngineOptions build() {
            return new EngineOptions(eventLoops, transport);
        }
    }
}
