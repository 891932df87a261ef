package dev.natsbroker.broker;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.EngineOptions;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.Slf4jLog;
import dev.natsbroker.broker.server.service.Machine;
import dev.natsbroker.broker.transport.EventLoops;
import dev.natsbroker.broker.transport.Network;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/** A machine with two event loops, whose outbound buffers are sized for little direct memory. */
public final class SmallDirectMemory extends Machine {
    /** Servers with the same seed would have the same id. */
    private static final AtomicLong SEEDS = new AtomicLong();

    private final long bytes;
    private final ServerLog log;

    public SmallDirectMemory(long bytes) {
        this(bytes, new Slf4jLog());
    }

    public SmallDirectMemory(long bytes, ServerLog log) {
        this.log = log;
        this.bytes = bytes;
    }

    public NatsBroker start(BrokerOptions options, BrokerClock clock) {
        return HeldThread.startOn(this, options, clock, new Random(SEEDS.incrementAndGet()), log);
    }

    @Override
    public Network network(EngineOptions engine, BrokerClock clock, RandomGenerator random) {
        return new EventLoops("nats", 2, true, clock, random, bytes);
    }
}
