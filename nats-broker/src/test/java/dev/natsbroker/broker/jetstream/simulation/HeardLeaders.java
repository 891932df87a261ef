package dev.natsbroker.broker.jetstream.simulation;

import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** What the heartbeats that reach a server say of leaders: the model's own view of when a replica may answer without one. */
final class HeardLeaders {

    private static final Duration SILENCE = Duration.ofSeconds(2);

    /** The news of a leader has to pass two threads, which may be slow. */
    private static final Duration REACTION = Duration.ofMillis(200);

    private final World world;
    private final Map<Long, Long> heardAt = new HashMap<>();
    private final Map<Long, Long> silenceEndedAt = new HashMap<>();

    HeardLeaders(World world) {
        this.world = world;
    }

    void hear(byte[] message) {
        Heartbeat heartbeat;
        try {
            heartbeat = Codec.decode(ByteBuffer.wrap(message), Heartbeat.class);
        } catch (RuntimeException e) {
            return; // the server ignores it, too
        }
        for (long group : heartbeat.leads().keySet()) {
            Long before = heardAt.put(group, world.nanoTime());
            if (before != null && world.hasPassed(SILENCE, before)) {
                silenceEndedAt.put(group, world.nanoTime());
            }
        }
    }

    /** Whether a group has had no leader for long, now or just before the server could last react. */
    boolean isMissed(long group, long pausedFrom, long pausedUntil) {
        long ended = silenceEndedAt.getOrDefault(group, -SILENCE.toNanos());
        boolean wasPaused = ended + REACTION.toNanos() >= pausedFrom;
        return !world.hasPassed(REACTION, wasPaused ? Math.max(ended, pausedUntil) : ended)
                || world.hasPassed(SILENCE, heardAt.getOrDefault(group, world.nanoTime()));
    }
}
