package dev.natsbroker.broker.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import io.nats.client.support.IncomingHeadersProcessor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where a stream adds headers to a message, every client library reads the stream's values, whatever the publisher has sent. */
class ForgedStreamHeadersTest {
    @AutoClose
    private final TestServer server;

    @AutoClose
    private final JetStreamWire client;

    ForgedStreamHeadersTest(@TempDir Path store) {
        server = EmbeddedServer.start("jetstream { store_dir: '%s' }".formatted(store));
        client = new JetStreamWire(server);
    }

    @Test
    void shouldGuardRepublishedMessages() {
        client.stream("S", "'subjects':['s'],'republish':{'src':'s','dest':'copy','headers_only':true}");
        int copies = client.listen("copy");

        client.publish(
                "s",
                "abc",
                forged("Nats-Stream", "Nats-Subject", "Nats-Sequence", "Nats-Last-Sequence", "Nats-Msg-Size"));

        assertThatAllRead(
                client.next(copies),
                "Nats-Stream: S",
                "Nats-Subject: s",
                "Nats-Sequence: 1",
                "Nats-Last-Sequence: 0",
                "Nats-Msg-Size: 3");
    }

    @Test
    void shouldGuardDirectGets() {
        client.stream("S", "'subjects':['s'],'allow_direct':true");
        client.publish("s", "", forged("Nats-Stream", "Nats-Subject", "Nats-Sequence", "Nats-Num-Pending"));

        JetStreamWire.Message single = client.ask("$JS.API.DIRECT.GET.S.s", "");
        JetStreamWire.Message ofBatch = client.ask("$JS.API.DIRECT.GET.S", "{\"seq\":1,\"batch\":1}");

        assertThatAllRead(single, "Nats-Stream: S", "Nats-Subject: s", "Nats-Sequence: 1");
        assertThatAllRead(ofBatch, "Nats-Stream: S", "Nats-Subject: s", "Nats-Sequence: 1", "Nats-Num-Pending: 0");
    }

    @Test
    void shouldGuardDeliveries() {
        client.stream("S", "'subjects':['s']");
        client.consumer("S", "c", "'headers_only':true,'priority_groups':['g'],'priority_policy':'pinned_client'");
        client.publish("s", "abc", forged("Nats-Msg-Size", "Nats-Pin-Id"));

        JetStreamWire.Message delivered = client.next(client.pull("S", "c", "{\"batch\":1,\"group\":\"g\"}"));

        String pin =
                client.info("S", "c").at("/priority_groups/0/pinned_client_id").asString();
        assertThatAllRead(delivered, "Nats-Msg-Size: 3", "Nats-Pin-Id: " + pin);
    }

    @Test
    void shouldGuardSourcedMessages() {
        client.stream("S", "'subjects':['s']");
        client.publish("s", "", forged("nats-stream-source"));

        client.stream("COPY", "'subjects':['own'],'sources':[{'name':'S'}]");

        assertThat(leniently(awaitStored("COPY", 1), "Nats-Stream-Source"))
                .singleElement()
                .asString()
                .startsWith("S 1 ");
        assertThat(client.publish("own", "", "Note: a\nNats-Stream-Source: S 9"))
                .contains("10227");
    }

    @Test
    void shouldGuardScheduledMessages() {
        client.stream("S", "'subjects':['s.*'],'allow_msg_schedules':true");
        client.publish("s.content", "", forged("nats-scheduler", "nats-schedule-next"));

        client.publish(
                "s.plan",
                "",
                "Nats-Schedule: @at 2001-01-01T00:00:00Z",
                "Nats-Schedule-Target: s.due",
                "Nats-Schedule-Source: s.content");

        assertThatAllRead(awaitStored("S", 3), "Nats-Scheduler: s.plan", "Nats-Schedule-Next: purge");
    }

    @Test
    void shouldNotStoreAPublishersSourcesOfACounter() {
        client.stream("S", "'subjects':['s'],'allow_msg_counter':true");

        client.publish("s", "", "Nats-Incr: 1", "Nats-Counter-Sources: {\"O\":{\"s\":\"100\"}}");

        assertThat(client.stored("S", 1).headers()).contains("Nats-Incr: 1").doesNotContain("Nats-Counter-Sources");
    }

    private JetStreamWire.Message awaitStored(String stream, int sequence) {
        Await.until("the message", () -> {
            server.advance(Duration.ofMillis(100));
            return client.state(stream).path("last_seq").asInt() >= sequence;
        });
        return client.stored(stream, sequence);
    }

    /** Each name in each spelling, and then the lines that hide what follows from some library. */
    private static String[] forged(String... names) {
        Stream<String> spellings = Stream.of(names)
                .flatMap(name -> Stream.of(name, name + " ", " " + name, "Note: a\n" + name, "Note: a\r" + name))
                .map(start -> start + ": forged");
        return Stream.concat(spellings, Stream.of("Kept: yes", "", "no colon")).toArray(String[]::new);
    }

    private static void assertThatAllRead(JetStreamWire.Message message, String... lines) {
        IncomingHeadersProcessor jnats =
                new IncomingHeadersProcessor(message.headers().getBytes(UTF_8));
        assertThat(jnats.getHeaders().get("Kept")).containsExactly("yes");
        for (String line : lines) {
            String[] parts = line.split(": ", 2);
            assertThat(jnats.getHeaders().getIgnoreCase(parts[0])).as(line).containsExactly(parts[1]);
            assertThat(leniently(message, parts[0])).as(line).containsExactly(parts[1]);
        }
    }

    /** The values for a library that ends lines at CR or LF, stops at an empty one, trims names and ignores their case. */
    private static List<String> leniently(JetStreamWire.Message message, String name) {
        return message.headers()
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .map(line -> line.split(":", 2))
                .filter(parts -> parts.length == 2 && parts[0].strip().equalsIgnoreCase(name))
                .map(parts -> parts[1].strip())
                .toList();
    }
}
