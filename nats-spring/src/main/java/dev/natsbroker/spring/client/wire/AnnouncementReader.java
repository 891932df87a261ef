package dev.natsbroker.spring.client.wire;

import io.nats.client.Options;
import java.util.List;
import java.util.function.Supplier;

/** A server pool that also reads the announced servers that jnats keeps from it. Only the data port knows the connection while it is being made. */
public interface AnnouncementReader {
    /**
     * Called for each address that jnats tries.
     *
     * @param options those of the connection, since several can share a pool
     * @param announced the servers in the connection's latest INFO; to be asked only after one has arrived
     */
    void readFrom(Options options, Supplier<List<String>> announced);
}
