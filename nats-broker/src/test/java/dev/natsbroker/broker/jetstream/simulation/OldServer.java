package dev.natsbroker.broker.jetstream.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.peer.ReleaseNumber;
import java.time.Duration;

/** The heartbeats of a server of an earlier release, which reach every server that is not cut off. */
final class OldServer {

    static final String RELEASE_2 = """
            {"profile":{"store":"1","cluster":"C","tags":[]},"backs":"","leads":{},"presence":"STAYING"}""";
    private static final String RELEASE_3 = RELEASE_2.replace("[]}", "[],\"importsStores\":true},\"replicas\":{}");
    static final String RELEASE_4 = RELEASE_3.replace("true", "true,\"keepsMessages\":true");

    /** The profile of 0.4.0 under a number that is not refused, so that it reaches the guards for such a server. */
    static final String WITHOUT_PRODUCERS =
            RELEASE_4.replace("true}", "true},\"release\":" + (ReleaseNumber.OWN.number() - 2));

    private final World world;
    private final SimulatedServer sender;
    private final byte[] heartbeat;

    private OldServer(World world, String name, String heartbeat) {
        this.world = world;
        this.sender = new SimulatedServer(world, name, new SimulatedDisk(1));
        this.heartbeat = heartbeat.getBytes(UTF_8);
    }

    static OldServer start(World world, String name, String heartbeat) {
        OldServer server = new OldServer(world, name, heartbeat);
        server.beat();
        return server;
    }

    static OldServer start(World world, String name, ReleaseNumber release) {
        return start(world, name, heartbeatOf(release));
    }

    /** Releases up to 0.4.0 send no number. */
    private static String heartbeatOf(ReleaseNumber release) {
        return switch (release.number()) {
            case 2 -> RELEASE_2;
            case 3 -> RELEASE_3;
            case 4 -> RELEASE_4;
            default -> RELEASE_4.replace("true}", "true,\"keepsProducers\":true},\"release\":" + release.number());
        };
    }

    private void beat() {
        if (sender.isAlive()) {
            sender.broadcast("heartbeat", heartbeat);
            world.after(Duration.ofMillis(500), Runnable::run, this::beat);
        }
    }

    void kill() {
        sender.kill();
    }
}
