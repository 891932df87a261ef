package dev.natsbroker.broker.jetstream.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.BrokerVersion;
import dev.natsbroker.broker.jetstream.peer.legacy.OlderServers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReleaseNumberTest {

    @Test
    void shouldBeThatOfTheProduct() {
        assertThat(BrokerVersion.product())
                .as("a new version needs its number in ReleaseNumber.OWN")
                .startsWith("natsbroker " + ReleaseNumber.OWN + '.');
    }

    @Test
    void shouldShowAllCapabilitiesToServersThatKnowNoReleaseNumber() {
        byte[] profile = Codec.encode(new ServerProfile("store", "C", List.of(), 1, 1));

        assertThat(new String(profile, UTF_8)).contains("\"importsStores\":true", "\"keepsMessages\":true");
    }

    @ParameterizedTest
    @CsvSource({"false,false,true", "true,false,true", "true,true,false"})
    void shouldWaitForAnOfflineServerOnlyIfItRanAReleaseBefore4(
            boolean importsStores, boolean keepsMessages, boolean waits) {
        ServerProfile stored = new ServerProfile("store", "C", List.of(), 1, 1, importsStores, keepsMessages, false);
        LivePeers nobody = new LivePeers(new ClusterClock() {
            @Override
            public long nanoTime() {
                return 0;
            }

            @Override
            public void after(Duration delay, Executor owner, Runnable task) {}
        });

        String older = OlderServers.keepingNoMessages(nobody, List.of(new ServerRecord("a", stored)));

        assertThat(older).isEqualTo(waits ? "a" : null);
    }
}
