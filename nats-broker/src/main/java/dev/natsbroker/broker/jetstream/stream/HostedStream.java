package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.stream.core.ReadableStream;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;

/** What a running stream and a replica that only reads have in common. Owned by the lane; any thread may ask for the configuration. */
abstract class HostedStream implements ReadableStream {
    final StreamServices services;
    final StreamHost host;
    final StreamStore store;
    volatile StreamConfig config;

    HostedStream(StreamServices services, StreamHost host, StreamConfig config, StreamStore store) {
        this.services = services;
        this.host = host;
        this.config = config;
        this.store = store;
    }

    @Override
    public StreamServices services() {
        return services;
    }

    @Override
    public StreamHost host() {
        return host;
    }

    @Override
    public StreamConfig config() {
        return config;
    }

    @Override
    public StreamStore store() {
        return store;
    }
}
