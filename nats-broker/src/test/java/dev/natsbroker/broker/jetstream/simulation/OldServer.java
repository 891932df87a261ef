package dev.natsbroker.broker.jetstream.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.peer.ReleaseNumber;
import java.time.Duration;

/** The heartbeats of a server of an earlier release, which reach every server that is not cut off. */
final class OldServer {

    static final String RELEASE_2 = """
            {"profile":{"store":"1","cluster":"C","tags":[]},"backs":"","leads":{},"presence":"STAYING"}""";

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
        return start(world, name, RELEASE_2.replace("[]}", "[]},\"release\":" + release.number()));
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
