package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Other servers may announce any number of queue group members. */
class QueueCountsTest {
    private static final int MOST = 999_999_999;

    @AutoClose
    private final TestServer server = EmbeddedServer.start("""
            cluster { name: %s, listen: "127.0.0.1:-1", pool_size: -1 }
            leafnodes { listen: "127.0.0.1:-1" }
            """.formatted(RoutePeer.CLUSTER));

    private final List<LeafPeer> leaves = new ArrayList<>();

    @AfterEach
    void close() {
        leaves.forEach(LeafPeer::close);
    }

    private void join(int... members) {
        for (int each : members) {
            leaves.add(LeafPeer.join(server, "L" + leaves.size(), ",\"cluster\":\"site\"")
                    .send("LS+ work q " + each + "\r\n")
                    .sync());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void shouldDeliverEachMessageOnce(int servers) {
        for (int i = 0; i < servers; i++) {
            join(MOST);
        }
        join(1);

        try (RawClient client = server.connect()) {
            client.send("PUB work 3\r\njob\r\n".repeat(20)).expectSilenceUntilPong();
        }

        assertThat(leaves.stream().flatMap(leaf -> leaf.linesUntilPong().stream()))
                .filteredOn("job"::equals)
                .hasSize(20);
    }

    @Test
    void shouldAnnounceTheSumOfOrdinaryCounts() {
        try (LeafPeer watcher = LeafPeer.join(server, "W", "")) {
            join(60_000, 40_000);

            watcher.expectUntilPong("LS+ work q 60000", "LS+ work q 100000");
        }
    }

    @Test
    void shouldAnnounceALimitedCountAndStillKnowTheExactOne() {
        try (LeafPeer early = LeafPeer.join(server, "W", "")) {
            // Their sum is 2^32.
            join(MOST, MOST, MOST, MOST, 294_967_300, 7);
            try (RoutePeer late = RoutePeer.open(server).sendConnect("R", "").sendInfo("R", "")) {
                late.socket().readUntil("RS+ $G work q 100000");
                assertThat(early.linesUntilPong()).containsOnly("LS+ work q 100000");

                leaves.subList(0, 5).forEach(leaf -> leaf.send("LS- work q\r\n").sync());

                assertThat(early.linesUntilPong()).endsWith("LS+ work q 7");
                assertThat(late.linesUntilPong()).contains("RS+ $G work q 7");
            }
        }
    }
}
