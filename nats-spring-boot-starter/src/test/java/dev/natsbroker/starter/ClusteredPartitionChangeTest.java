package dev.natsbroker.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsFaults;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.util.TestPropertyValues;

@SuppressWarnings("try")
@EmbeddedOnly
@EmbeddedNats(servers = 3)
@Tag("full")
class ClusteredPartitionChangeTest extends PartitionChangeFixture {
    private String url = "";

    @BeforeEach
    void findServer(NatsFaults faults) {
        url = faults.server(1).clientUri().toString();
    }

    @Override
    TestPropertyValues server() {
        return TestPropertyValues.of("nats.servers=" + url);
    }

    @Test
    void shouldKeepTheOrderAndTheReplicas() throws Exception {
        var old = start(0, "stream.replicas=3");

        changeUnderTraffic(old, 2);
        changeUnderTraffic(old, 4);

        assertHandledOnceAndInOrder();
        assertThat(connectionOf(old)
                        .jetStreamManagement()
                        .getStreamInfo(name + "-3")
                        .getConfiguration()
                        .getReplicas())
                .isEqualTo(3);
    }

    @Test
    void shouldNotRepeatMessagesWhoseAcknowledgementsWereLost(NatsFaults faults) {
        var old = start(0);
        publish(old).join();
        CompletableFuture<?> unknown;

        try (var lost = faults.losePublishAcks(name, Integer.MAX_VALUE)) {
            unknown = publish(old);
            assertHandledOnceAndInOrder();
            start(2);
        }
        unknown.join();
        publish(old).join();

        assertHandledOnceAndInOrder();
    }
}
