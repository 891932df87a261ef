package dev.natsbroker.broker.jetstream.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.PeerNetwork;
import dev.natsbroker.broker.runtime.Slf4jLog;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class PeerReleasesTest implements ClusterClock {

    private final PeerGate gate = new PeerGate(new NoNetwork());
    private final PeerReleases releases = new PeerReleases(gate, this, new Slf4jLog());
    private long nowNanos;

    @Test
    void shouldKeepReplicatingWithAServerBehindAGatewayWhoseHeartbeatsAreLate() {
        hear("remote", "STAYING");

        reviewAfter(Duration.ofSeconds(30), Set.of());

        assertThat(gate.admits("remote")).isTrue();
    }

    @Test
    void shouldForgetASilentServerOnlyIfItHasNoRoute() {
        hear("routed", "STAYING");
        hear("lost", "STAYING");

        reviewAfter(Duration.ofHours(1), Set.of("routed"));

        assertThat(gate.admits("routed")).isTrue();
        assertThat(gate.admits("lost")).isFalse();
    }

    @Test
    void shouldForgetAtOnceAServerThatHasStopped() {
        hear("stopped", "STAYING");
        hear("stopped", "GONE");

        reviewAfter(Duration.ZERO, Set.of());

        assertThat(gate.admits("stopped")).isFalse();
    }

    private void hear(String server, String presence) {
        String heartbeat = """
                {"profile":{"store":"1","cluster":"C","tags":[]},"backs":"","leads":{},"presence":"%s","release":%d}""".formatted(presence, ReleaseNumber.OWN.number());
        assertThat(releases.heard(server, Codec.decode(UTF_8.encode(heartbeat), Heartbeat.class)))
                .isTrue();
    }

    private void reviewAfter(Duration silence, Set<String> routed) {
        nowNanos += silence.toNanos();
        releases.review(routed);
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public void after(Duration delay, Executor owner, Runnable task) {}

    private static final class NoNetwork implements PeerNetwork {
        @Override
        public void send(String server, String topic, List<ByteBuffer> parts) {}

        @Override
        public void broadcast(String topic, byte[] message) {}

        @Override
        public Runnable listen(String topic, Receiver receiver) {
            return () -> {};
        }
    }
}
