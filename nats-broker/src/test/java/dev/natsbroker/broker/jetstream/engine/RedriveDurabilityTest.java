package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If a crash undid the redrive of a delivered message, its ack would be confirmed as a repeated one, and the redrive would bring it again. */
class RedriveDurabilityTest {
    private static final String DEAD_LETTER = ColdStream.valueOf(1);

    private final ColdStream stream = new ColdStream("");

    RedriveDurabilityTest() throws IOException {}

    @ParameterizedTest
    @ValueSource(strings = {"", ",'max_ack_pending_per_subject':[{'max_ack_pending':1}]"})
    void shouldDeliverARedrivenMessageAsSoonAsItIsDurablyTaken(String order) {
        makeDeadLetter(order);
        stream.api("CONSUMER.MSG.NEXT.S.C", "1");

        redriveWithoutSync();
        assertThat(stream.delivered()).as("before the sync").isEmpty();
        stream.server.settle();

        assertThat(stream.delivered()).containsExactly(DEAD_LETTER);
    }

    @Test
    void shouldLetNoNewMessageOvertakeMeanwhile() {
        makeDeadLetter(",'max_ack_pending_per_subject':[{'max_ack_pending':2}]");
        List.of("k1", "k2", "k3").forEach(payload -> stream.ask("s.k", "", payload));
        take(5).forEach(delivery -> stream.ask(delivery, "", "+ACK"));
        stream.ask("s.k", "", "k4");

        redriveWithoutSync();
        pullAndSync("5");

        assertThat(stream.delivered()).containsExactly(DEAD_LETTER, "k3", "k4");
    }

    @Test
    void shouldNotTellARequestWithoutWaitThatThereIsNoMessage() {
        makeDeadLetter("");

        redriveWithoutSync();
        pullAndSync("{\"batch\":1,\"no_wait\":true}");

        assertThat(stream.delivered()).containsExactly(DEAD_LETTER);
    }

    private void makeDeadLetter(String order) {
        stream.fill(1);
        stream.api("STREAM.CREATE.D", "{'name':'D','subjects':['dead.>']}");
        stream.addConsumer(",'metadata':{'broker.dead_letter':'dead.c'}" + order);
        stream.ask(take(1).get(0), "", "+TERM");
    }

    /** Returns the subjects for the acks. */
    private List<String> take(int count) {
        stream.heard.clear();
        stream.api("CONSUMER.MSG.NEXT.S.C", "{'batch':" + count + ",'no_wait':true}");
        return stream.heard.stream()
                .map(EngineLife.Heard::reply)
                .filter(Objects::nonNull)
                .toList();
    }

    private void redriveWithoutSync() {
        stream.heard.clear();
        stream.server.publish("$BROKER.API.REDRIVE.START.D", "_R.start", "", "{}");
        stream.server.moveLanes();
    }

    private void pullAndSync(String request) {
        stream.server.publish("$JS.API.CONSUMER.MSG.NEXT.S.C", "_R.pull", "", request);
        stream.server.moveLanes();
        stream.server.settle();
    }
}
