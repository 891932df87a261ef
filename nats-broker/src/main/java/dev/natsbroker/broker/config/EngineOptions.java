package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;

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
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues()).eventLoops(eventLoops).transport(transport);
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
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder eventLoops(int eventLoops) {
            return with(EngineKeys.EVENT_LOOPS, eventLoops);
        }

        public Builder transport(Transport transport) {
            return with(EngineKeys.TRANSPORT, transport);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public EngineOptions build() {
            return new EngineOptions(get(EngineKeys.EVENT_LOOPS), get(EngineKeys.TRANSPORT));
        }
    }
}
