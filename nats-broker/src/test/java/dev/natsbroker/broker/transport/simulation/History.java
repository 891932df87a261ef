package dev.natsbroker.broker.transport.simulation;

import dev.natsbroker.broker.runtime.BrokerClock;

/** All that has happened, with its time, as one number. {@code -Dsimulation.trace=true} prints it as well. */
public final class History {
    private static final boolean IS_PRINTED = Boolean.getBoolean("simulation.trace");
    private static final long PRIME = 0x100000001b3L;

    private final BrokerClock clock;
    private long digest;

    History(BrokerClock clock) {
        this.clock = clock;
    }

    /** Adds an event. */
    public void note(String who, String what) {
        digest = ((digest * PRIME + clock.nanoTime()) * PRIME + who.hashCode()) * PRIME + what.hashCode();
        if (IS_PRINTED) {
            System.out.printf("%.6f %s %s%n", clock.nanoTime() / 1e9, who, what.replace("\r\n", "|"));
        }
    }

    /** The same for two runs in which the same has happened. */
    public long digest() {
        return digest;
    }
}
