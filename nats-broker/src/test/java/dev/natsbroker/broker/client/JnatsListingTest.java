package dev.natsbroker.broker.client;

import static dev.natsbroker.broker.client.ExtensionClient.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Message;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class JnatsListingTest {
    private final JetStreamServer server = JetStreamServer.start("");
    private final ExtensionClient client = new ExtensionClient(server.connect(options -> options.noReconnect()));

    @BeforeEach
    void create() {
        client.stream("CREATE", "S", "");
    }

    @AfterEach
    void close() throws InterruptedException {
        client.connection().close();
        server.close();
    }

    @Test
    void shouldPageThroughPendingMessagesWithTheirStates() throws InterruptedException {
        client.consumer("S", "c", ",'max_deliver':2");
        client.publish("s.a", "s.b", "s.c", "s.d", "s.e");
        List<Message> messages = client.fetch("S", "c");
        client.answer(messages.get(0), "-NAK");
        client.answer(client.fetch("S", "c").get(0), "-NAK");
        client.answer(messages.get(1), "+ACK");
        client.answer(messages.get(2), "-NAK {'delay':3600000000000}");
        client.answer(messages.get(3), "-NAK");

        JsonNode first = list("CONSUMER.PENDING.S.c", "{'limit':2}");
        JsonNode second = list("CONSUMER.PENDING.S.c", "{'limit':2,'from':" + first.path("next") + "}");

        assertThat(pending(first)).containsExactly("1 exhausted 2", "3 delayed 1");
        assertThat(first.at("/messages/1").propertyNames()).contains("last_active", "due");
        assertThat(pending(second)).containsExactly("4 queued 1", "5 delivered 1");
        assertThat(second.path("total").asInt()).isEqualTo(4);
        assertThat(second.has("next")).isFalse();
        assertThat(pending(list("CONSUMER.PENDING.S.c", "{'redelivered':true}")))
                .containsExactly("1 exhausted 2");
    }

    @Test
    void shouldListHeldAndDeferredMessages() throws InterruptedException {
        client.consumer(
                "S",
                "c",
                ",'max_ack_pending_per_subject':[{'max_ack_pending':1}],'metadata':{'broker.dead_letter':'nowhere'}");
        client.publish("s.a", "s.a");

        client.answer(client.fetch("S", "c").get(0), "+TERM");

        assertThat(pending(list("CONSUMER.PENDING.S.c", ""))).containsExactly("1 held 1", "2 deferred 0");
    }

    @Test
    void shouldPageThroughOneLevelOfSubjectsWithTotals() {
        client.publish("s.d", "s.c.x", "s.b", "s.a.x", "s.a.x", "s.a", "s.c.y", "s.a.y.z");

        JsonNode first = list("STREAM.SUBJECTS.S", "{'prefix':'s','limit':2}");
        JsonNode second = list("STREAM.SUBJECTS.S", "{'prefix':'s','limit':2,'from':" + first.path("next") + "}");

        assertThat(tokens(list("STREAM.SUBJECTS.S", ""))).containsExactly("s 7 8 0");
        assertThat(tokens(first)).containsExactly("a 3 4 1", "b 1 1 1");
        assertThat(tokens(second)).containsExactly("c 2 2 0", "d 1 1 1");
        assertThat(second.has("next")).isFalse();
    }

    @Test
    void shouldSayWhatIsWrongWithARequest() {
        assertThat(errorOf(list("STREAM.SUBJECTS.other", ""))).isEqualTo("stream not found");
        assertThat(errorOf(list("CONSUMER.PENDING.S.other", ""))).isEqualTo("consumer not found");
        assertThat(errorOf(list("CONSUMER.PENDING.S.c", "{'limit':257}"))).isEqualTo("limit 257 must be from 1 to 256");
        assertThat(errorOf(list("CONSUMER.PENDING.S.c", "{'from':-1}"))).contains("must not be negative");
        assertThat(errorOf(list("STREAM.SUBJECTS.S", "{'prefix':'s.*'}"))).contains("without wildcards");
        assertThat(errorOf(list("STREAM.SUBJECTS.S", "{'filter':'s'}"))).contains("unknown field");
    }

    private JsonNode list(String what, String body) {
        return client.ask("$JS.API." + what, body);
    }

    private static List<String> pending(JsonNode page) {
        return rows(page.path("messages"), "seq", "state", "deliveries");
    }

    private static List<String> tokens(JsonNode page) {
        return rows(page.path("tokens"), "token", "subjects", "messages", "own_messages");
    }

    private static List<String> rows(JsonNode array, String... fields) {
        return array.valueStream()
                .map(row -> Arrays.stream(fields)
                        .map(field -> row.path(field).asString())
                        .collect(Collectors.joining(" ")))
                .toList();
    }
}
