package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If a crash undid the redrive of a delivered message, its ack would be confirmed as a repeated one, and the redrive would bring it again. */
class RedriveDurabilityTest {

    @ParameterizedTest
    @ValueSource(strings = {"", ",'max_ack_pending_per_subject':[{'max_ack_pending':1}]"})
    void shouldDeliverARedrivenMessageAsSoonAsItIsDurablyTaken(String order) throws IOException {
        ColdStream stream = new ColdStream("");
        stream.fill(1);
        stream.api("STREAM.CREATE.D", "{'name':'D','subjects':['dead.>']}");
        stream.addConsumer(",'metadata':{'broker.dead_letter':'dead.c'}" + order);
        stream.heard.clear();
        stream.api("CONSUMER.MSG.NEXT.S.C", "2");
        stream.ask(Objects.requireNonNull(stream.heard.get(0).reply()), "", "+TERM");
        stream.heard.clear();

        stream.server.publish("$BROKER.API.REDRIVE.START.D", "_R.start", "", "{}");
        stream.server.moveLanes();
        assertThat(stream.delivered()).as("before the sync").isEmpty();
        stream.server.settle();

        assertThat(stream.delivered()).containsExactly(ColdStream.valueOf(1));
    }
}
