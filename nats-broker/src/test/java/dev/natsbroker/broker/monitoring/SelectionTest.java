package dev.natsbroker.broker.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.broker.json.GoJson;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The options that nats-server lacks: the search of {@code CONNZ}, and the selection of streams in {@code JSZ}. */
class SelectionTest {
    @TempDir
    private static Path folder;

    private static MonitoredBroker broker;
    private static WireClient app;
    private static WireClient admin;

    @BeforeAll
    static void fill() {
        broker = MonitoredBroker.startWithJetStream(
                folder,
                options -> options.account(AccountOptions.of("SHOP", UserOptions.of("app", "secret"))
                                .withJetStream(JetStreamAccountOptions.builder().build()))
                        .account(AccountOptions.of("SYS", UserOptions.of("admin", "secret")))
                        .systemAccount("SYS"));
        app = broker.connect(",\"user\":\"app\",\"pass\":\"secret\",\"name\":\"Billing\"");
        admin = broker.connect(",\"user\":\"admin\",\"pass\":\"secret\",\"name\":\"Monitoring\"");
        createStream("DEAD", "'subjects':['dead.>']");
        createStream("FULL", "'max_msgs':1,'discard':'new'");
        createStream("ORPHAN", "'mirror':{'name':'NONE'}");
        createStream("RING", "'max_msgs':1,'metadata':{'broker.dead_letter':'dead.{stream}.{consumer}'}");
        createStream("WORK", "'subjects':['work.*']");
        createConsumer("late", "'filter_subject':'work.a'");
        createConsumer("done", "'filter_subject':'work.b','metadata':{'broker.dead_letter':'dead.{consumer}'}");
        app.request("FULL", "x");
        app.request("RING", "x");
        app.request("work.a", "x");
    }

    @AfterAll
    static void stop() {
        app.close();
        admin.close();
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({
        "bILL, Billing, 1",
        "ADMIN, Monitoring, 1",
        "sho, Billing, 1",
        "127.0.0.1:, Billing, 2",
        "secret, '', 0",
        ".*, '', 0"
    })
    void shouldSearchConnectionsBeforePaging(String search, String first, int total) {
        JsonNode connz = ask(admin, "$SYS.REQ.SERVER.PING.CONNZ", "{'limit':1,'search':'" + search + "'}")
                .path("data");

        assertThat(names(connz.path("connections"))).isEqualTo(first);
        assertThat(connz.path("total").asInt()).isEqualTo(total);
        assertThat(connz.path("search").asString()).isEqualToIgnoringCase(search);
    }

    @Test
    void shouldSearchOnlyTheOwnAccount() {
        JsonNode connz =
                ask(app, "$SYS.REQ.ACCOUNT.PING.CONNZ", "{'search':'ing'}").path("data");

        assertThat(names(connz.path("connections"))).isEqualTo("Billing");
        assertThat(connz.path("total").asInt()).isOne();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'attention':true                  | FULL ORPHAN WORK | 3
            'attention':true,'stream_limit':1 | FULL             | 3
            'stream':'RING'                   | RING             | 1
            'stream':'RIN'                    | ""               | 0
            'subjects':'dead.RING.* work.a'   | DEAD WORK        | 2
            """)
    void shouldSelectStreams(String options, String streams, int total) {
        JsonNode account = shop(options);

        assertThat(names(account.path("stream_detail"))).isEqualTo(streams);
        assertThat(account.at("/selection/total").asInt(-1)).isEqualTo(total);
    }

    @Test
    void shouldShowOnlyConsumersWithABacklogButAllDeadLetterSubjects() {
        JsonNode account = shop("'attention':true");

        assertThat(names(account.at("/stream_detail/2/consumer_detail"))).isEqualTo("late");
        assertThat(account.at("/selection/dead_letter_subjects")).hasToString("[\"dead.RING.*\",\"dead.done\"]");
    }

    @Test
    void shouldRejectAnInvalidSubject() {
        assertThat(broker.get("/jsz?subjects=a..b").body()).contains("invalid subject \"a..b\"");
    }

    @Test
    void shouldAddFieldsOnlyOnRequest() {
        assertThat(broker.json("/jsz?disk=1").at("/disk/free_bytes").asLong()).isPositive();
        assertThat(broker.get("/jsz?consumers=1").body()).doesNotContain("free_bytes", "\"selection\"");
    }

    private static JsonNode shop(String options) {
        return ask(admin, "$SYS.REQ.ACCOUNT.SHOP.JSZ", "{'consumer':true," + options + "}")
                .path("data");
    }

    private static void createStream(String name, String config) {
        create("STREAM.CREATE." + name, "{'name':'" + name + "'," + config + "}");
    }

    private static void createConsumer(String name, String config) {
        create(
                "CONSUMER.CREATE.WORK." + name,
                "{'stream_name':'WORK','config':{'durable_name':'" + name + "','ack_policy':'explicit'," + config
                        + "}}");
    }

    private static void create(String api, String body) {
        assertThat(ask(app, "$JS.API." + api, body).path("error")).isEmpty();
    }

    private static JsonNode ask(WireClient client, String subject, String body) {
        return GoJson.tree(client.request(subject, body.replace('\'', '"')).getBytes(UTF_8));
    }

    private static String names(JsonNode list) {
        return list.valueStream().map(each -> each.path("name").asString()).collect(joining(" "));
    }
}
