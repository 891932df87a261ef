package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class MirroredDelaysTest {
    @AutoClose("stop")
    private final CrashingServer server = new CrashingServer(1, false);

    MirroredDelaysTest() throws IOException {}

    private JsonNode api(String request, String body) {
        JsonNode response = server.insist("$JS.API." + request, body);
        assertThat(response.has("error")).as("%s", response).isFalse();
        return response;
    }

    private void create(String ofOrigin, String ofMirror) {
        api("STREAM.CREATE.S", "{'name':'S','subjects':['s.>'],'allow_msg_schedules':true" + ofOrigin + "}");
        api("STREAM.CREATE.M", "{'name':'M','mirror':{'name':'S'" + ofMirror + "}}");
        settle();
    }

    private void settle() {
        for (int i = 0; i < 20; i++) {
            server.run(Duration.ofMillis(100));
        }
    }

    private void publish(String subject, String delay) {
        server.insist(subject, List.of("Nats-Schedule: @delay " + delay), "x", answer -> true);
    }

    private void cancel(int sequence) {
        api("STREAM.MSG.DELETE.S", "{'seq':" + sequence + ",'no_erase':true}");
    }

    private JsonNode subjectsOf(String stream) {
        return api("STREAM.INFO." + stream, "{'subjects_filter':'>'}").at("/state/subjects");
    }

    /** Returns the subjects of the promoted mirror after all delays. */
    private String promote(String name) {
        settle();
        api("STREAM.UPDATE." + name, "{'name':'" + name + "','subjects':['new'],'allow_msg_schedules':true}");
        server.run(Duration.ofMinutes(2));
        return subjectsOf(name).toString().replace("\"", "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {",'storage':'file'", ",'storage':'memory'", ",'retention':'workqueue'", ",'retention':'interest'"
            })
    void shouldDeliverEachOnceUnlessItWasCancelled(String config) {
        create(config, "");
        publish("s.due", "3s");
        publish("s.waits", "1m");
        publish("s.cancelled", "1m");
        publish("s.waits", "1m");
        settle();
        assertThat(subjectsOf("M")).hasSize(4);
        cancel(3);
        settle();

        assertThat(promote("M")).isEqualTo("{s.due:1,s.waits:2}");
    }

    @Test
    void shouldHideThemFromReadersAndSourcesEvenIfPromotedWithoutSchedules() {
        create("", "");
        api("STREAM.CREATE.T", "{'name':'T','sources':[{'name':'M'}]}");
        server.insist("s.plain", "plain");
        publish("s.a", "1m");
        settle();
        api("STREAM.UPDATE.M", "{'name':'M','subjects':['new']}");
        api("CONSUMER.CREATE.M.C", "{'stream_name':'M','config':{'durable_name':'C','deliver_policy':'last'}}");

        assertThat(List.of(pull(), pull())).containsExactly("plain", "");
        assertThat(subjectsOf("T")).hasToString("{\"s.plain\":1}");
        assertThat(promote("M")).isEqualTo("{s.a:1,s.plain:1}");
    }

    /** A reader that stops at the message with nothing pending would otherwise wait for ever. */
    @ParameterizedTest
    @ValueSource(strings = {"'deliver_policy':'all'", "'deliver_policy':'last_per_subject','filter_subject':'>'"})
    void shouldNotCountThemAsPendingForReaders(String config) {
        create("", "");
        publish("s.first", "1m");
        server.insist("s.a", "a");
        publish("s.cancelled", "1m");
        publish("s.due", "20s");
        settle();
        api("CONSUMER.CREATE.M.C", "{'stream_name':'M','config':{'durable_name':'C'," + config + "}}");
        assertThat(pending()).isOne();

        server.insist("s.b", "b");
        publish("s.last", "1m");
        assertThat(pending()).isEqualTo(2);
        assertThat(pendingAfterPull()).isEqualTo("1");
        cancel(1);
        cancel(3);
        assertThat(pending()).isOne();
        assertThat(pendingAfterPull()).isEqualTo("0");

        server.run(Duration.ofSeconds(20));
        assertThat(pending()).isOne();
        api("STREAM.PURGE.M", "{'filter':'$JS.DELAYED.*'}");
        assertThat(pending()).isOne();
    }

    private int pending() {
        settle();
        return api("CONSUMER.INFO.M.C", "").at("/num_pending").asInt();
    }

    private String pendingAfterPull() {
        return String.valueOf(server.insist("$JS.API.CONSUMER.MSG.NEXT.M.C", "1", answer -> true)
                        .reply())
                .replaceFirst(".*\\.", "");
    }

    private String pull() {
        return server.insist("$JS.API.CONSUMER.MSG.NEXT.M.C", "{'batch':1,'no_wait':true}", answer -> true)
                .payload();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'max_msgs':4", "'max_bytes':400", "'max_msgs':4,'storage':'memory'"})
    void shouldGiveUpWaitingMessagesFirstAtALimitAndGetThemWhenTheyAreDue(String limit) {
        api("STREAM.CREATE.S", "{'name':'S','subjects':['s.>'],'allow_msg_schedules':true}");
        api("STREAM.CREATE.M", "{'name':'M','mirror':{'name':'S'}," + limit + "}");
        server.insist("s.order", "x");
        server.insist("s.order", "x");
        publish("s.due", "20s");
        for (int i = 0; i < 6; i++) {
            publish("s.waits", "1h");
        }
        server.insist("s.order", "x");
        settle();
        assertThat(subjectsOf("M").at("/s.order").asInt()).isEqualTo(3);

        server.run(Duration.ofSeconds(20));
        settle();

        assertThat(subjectsOf("M").at("/s.due").asInt()).isOne();
    }

    @Test
    void shouldRemoveTheOldestAtALimitWhileNothingWaits() {
        api("STREAM.CREATE.S", "{'name':'S','subjects':['s.>'],'allow_msg_schedules':true}");
        api("STREAM.CREATE.M", "{'name':'M','mirror':{'name':'S'},'max_msgs':2}");
        List.of("s.a", "s.b", "s.c").forEach(subject -> server.insist(subject, "x"));
        settle();
        publish("s.waits", "1h");
        server.insist("s.d", "x");
        settle();

        assertThat(subjectsOf("M")).hasToString("{\"s.c\":1,\"s.d\":1}");
    }

    @Test
    void shouldFilterAndTransformByTheTarget() {
        create("", ",'subject_transforms':[{'src':'s.eu.*','dest':'eu.{{wildcard(1)}}'}]");
        publish("s.eu.a", "1m");
        publish("s.eu.b", "1m");
        publish("s.us.a", "1m");
        settle();
        cancel(2);

        assertThat(promote("M")).isEqualTo("{eu.a:1}");
    }

    @ParameterizedTest
    @ValueSource(strings = {",'storage':'file'", ",'storage':'memory'"})
    @Tag("full")
    void shouldLearnWhatWasCancelledWhileItWasDisconnected(String config) {
        create(config, "");
        for (int i = 0; i < 300; i++) {
            publish("s." + i % 2, "100s");
        }
        settle();
        server.account().snapshot().stream()
                .filter(stream -> stream.name().equals("M"))
                .forEach(mirror -> mirror.ask(consumers -> {
                    consumers.stream().origins().stop(false);
                    return true;
                }));
        settle();
        for (int sequence = 1; sequence < 300; sequence += 2) {
            cancel(sequence);
        }
        settle();
        assertThat(subjectsOf("M")).hasSize(300);
        api("STREAM.UPDATE.M", "{'name':'M','description':'reconnects','mirror':{'name':'S'}}");

        assertThat(promote("M")).isEqualTo("{s.1:150}");
    }

    @Test
    void shouldPassAPurgeOfDelayedMessagesToTheMirrorOfAMirror() {
        create("", "");
        api("STREAM.CREATE.N", "{'name':'N','mirror':{'name':'M'}}");
        server.insist("s.plain", "x");
        publish("s.purged", "1m");
        settle();
        api("STREAM.PURGE.S", "");
        publish("s.waits", "1m");

        assertThat(promote("N")).isEqualTo("{s.plain:1,s.waits:1}");
    }

    @Test
    void shouldLearnOfACancellationWhoseNoticeWasLost() throws IOException {
        TwoSites sites = new TwoSites(1);
        try {
            sites.origins.insist("$JS.API.STREAM.CREATE.S", "{'name':'S','allow_msg_schedules':true}");
            sites.origins.insist("S", List.of("Nats-Schedule: @delay 1h"), "x", answer -> true);
            sites.copies.insist(
                    "$JS.API.STREAM.CREATE.M", "{'name':'M','mirror':{'name':'S'" + TwoSites.EXTERNAL + "}}");
            assertThat(copiesAfterExchanges(sites)).isOne();

            sites.origins.insist("$JS.API.STREAM.MSG.DELETE.S", "{'seq':1,'no_erase':true}");
            sites.origins.run(Duration.ofSeconds(1));
            sites.origins.run(Duration.ofSeconds(1));
            assertThat(sites.origins.takeExported())
                    .anyMatch(lost -> lost.headers().contains("Delays Ended 1 "));

            assertThat(copiesAfterExchanges(sites)).isZero();
        } finally {
            sites.origins.stop();
            sites.copies.stop();
        }
    }

    private static int copiesAfterExchanges(TwoSites sites) {
        for (int i = 0; i < 50; i++) {
            sites.run(Duration.ofMillis(100));
        }
        return sites.copies
                .insist("$JS.API.STREAM.INFO.M", "")
                .at("/state/messages")
                .asInt();
    }
}
