package dev.natsbroker.broker.subject;

import java.util.random.RandomGenerator;

/**
 * A fast random generator (SplitMix64) that all event loops share without synchronization. Two concurrent calls may return the same number,
 * which does not skew the weights of a mapping.
 */
final class SharedRandom implements RandomGenerator {
    private long state;

    SharedRandom(long seed) {
        this.state = seed;
    }

    @Override
    public long nextLong() {
        long next = state + 0x9E3779B97F4A7C15L;
        state = next;
        next = (next ^ (next >>> 30)) * 0xBF58476D1CE4E5B9L;
        next = (next ^ (next >>> 27)) * 0x94D049BB133111EBL;
        return next ^ (next >>> 31);
    }
}
