package dev.natsbroker.spring.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.NatsClock;
import io.nats.client.JetStreamApiException;
import io.nats.client.api.StreamInfo;
import io.nats.client.impl.NatsMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaChoiceTest {
    private static final String NO_PEERS = "no suitable peers for placement";
    private static final int ALWAYS = Integer.MAX_VALUE;

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final List<Integer> asked = new ArrayList<>();

    /** The replicas that a stream gets from servers that refuse three so many times. */
    private int create(int knownServers, int refusals, int code, String description) throws Exception {
        String answer =
                "{\"error\":{\"code\":400,\"err_code\":%d,\"description\":\"%s\"}}".formatted(code, description);
        return new ReplicaChoice(true, knownServers, Duration.ZERO, NatsClock.system()).create("ORDERS", replicas -> {
            asked.add(replicas);
            if (replicas > 1 && asked.size() <= refusals) {
                new StreamInfo(NatsMessage.builder()
                                .subject("answer")
                                .data(answer)
                                .build())
                        .throwOnHasError();
            }
            return replicas;
        });
    }

    @Test
    void shouldTakeOneReplicaWithoutAWarningWhereThereIsNoCluster() throws Exception {
        assertThat(create(1, ALWAYS, 10074, "replicas > 1 not supported")).isOne();
        assertThat(log.lines()).noneMatch(line -> line.contains("ORDERS"));
    }

    @ParameterizedTest
    @ValueSource(ints = {10002, 10005, 10023, 10028, 10047, 10120})
    void shouldWarnOfOneReplicaInACluster(int code) throws Exception {
        assertThat(create(2, ALWAYS, code, "the reason")).isOne();
        assertThat(asked).containsExactly(3, 1);
        assertThat(log.lines())
                .anyMatch(line -> line.contains("'ORDERS' has 1 replica") && line.contains("the reason"));
    }

    @Test
    void shouldWaitForAThirdServerThatIsJoining() throws Exception {
        assertThat(create(3, 4, 10005, NO_PEERS)).isEqualTo(3);
    }

    @Test
    void shouldNotWaitForEverForAServerWithoutJetStream() throws Exception {
        assertThat(create(3, ALWAYS, 10005, NO_PEERS)).isOne();
        assertThat(log.lines()).anyMatch(line -> line.contains("'ORDERS' has 1 replica"));
    }

    @Test
    void shouldNotTakeOneReplicaWhileServersAreOffline() {
        assertThatThrownBy(() -> create(2, ALWAYS, 10005, NO_PEERS + ", peer offline"))
                .hasMessageContaining("'ORDERS' cannot get 3 replicas while servers are offline")
                .isInstanceOfSatisfying(
                        TopologyException.class,
                        e -> assertThat(e.getErrorCode()).isEqualTo(10008));
        assertThat(asked).containsExactly(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {10008, 10065})
    void shouldPassOnOtherFailures(int code) {
        assertThatThrownBy(() -> create(3, ALWAYS, code, "something else")).isInstanceOf(JetStreamApiException.class);
        assertThat(asked).containsExactly(3);
    }
}
