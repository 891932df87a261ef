package dev.natsbroker.broker.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What servers add to a message closes no connection between them, and a message that cannot cross is held or reported. */
@Tag("full")
class OversizedMessagesTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int MAX = 32 << 10;
    private static final int SMALL = 2 << 10;
    private static final String FULL = "x".repeat(MAX);
    private static final String TOO_LARGE = "exceeds the max_payload of " + SMALL + " on a leaf node connection";
    private static final String OF_SITE = "{'name':'JOBS','external':{'api':'$JS.site.API'}}";

    @TempDir
    private Path folder;

    private final LinkedServers servers = new LinkedServers();
    private NatsBroker hub;
    private NatsBroker site;

    private record Reply(String ackSubject, String headers, String payload) {}

    @AfterEach
    void stop() {
        servers.close();
    }

    private String jetStream(String domain) {
        return "jetstream { domain: %s, store_dir: '%s' }\n".formatted(domain, folder.resolve(domain));
    }

    private String hubConf(int maxPayload) {
        return jetStream("hub") + "max_payload: " + maxPayload + "\nleafnodes { listen: \"127.0.0.1:-1\" }\n"
                + "websocket { listen: \"127.0.0.1:-1\", no_tls: true }";
    }

    private void start(int hubMax) {
        start(hubMax, false);
    }

    private void start(int hubMax, boolean byWebSocket) {
        hub = servers.start("hub", hubConf(hubMax));
        site = servers.start(
                "site",
                jetStream("site")
                        + "max_payload: %d\nleafnodes { remotes: [{ url: \"%s\" }] }"
                                .formatted(MAX, byWebSocket ? hub.webSocketUri() : hub.leafNodeUri()));
        LinkedServers.awaitInterest(site, "$JS.hub.API.STREAM.>");
        LinkedServers.awaitInterest(hub, "$JS.site.API.STREAM.>");
        api(site, "STREAM.CREATE.JOBS", "{'name':'JOBS','subjects':['jobs'],'allow_direct':true}");
    }

    private static Reply request(NatsBroker server, String subject, String payload) {
        try (RawClient client = LinkedServers.connect(server, "\"headers\":true,\"no_responders\":true")) {
            String inbox = "_INBOX." + System.identityHashCode(client);
            client.send(
                    "SUB %s 1\r\nPUB %s %s %d\r\n%s\r\n".formatted(inbox, subject, inbox, payload.length(), payload));
            String[] line = client.readLine().split(" ", -1);
            int headers = line[0].equals("HMSG") ? Integer.parseInt(line[line.length - 2]) : 0;
            String body = new String(client.receive(Integer.parseInt(line[line.length - 1])), UTF_8);
            return new Reply(line[3], body.substring(0, headers), body.substring(headers));
        }
    }

    private static JsonNode api(NatsBroker server, String request, String json) {
        JsonNode response = JSON.readTree(
                request(server, "$JS.API." + request, json.replace('\'', '"')).payload());
        assertThat(response.path("error").toString()).isEmpty();
        return response;
    }

    private static int messages(NatsBroker server, String stream) {
        return api(server, "STREAM.INFO." + stream, "").at("/state/messages").asInt();
    }

    private void advanceUntil(String what, BooleanSupplier condition) {
        Await.until(what, () -> {
            servers.advance(Duration.ofMillis(100));
            return condition.getAsBoolean();
        });
    }

    private void assertNeverClosed() {
        assertThat(LinkedServers.linksOf(hub).closedLeafNodes()).isEmpty();
    }

    private void failAJob() {
        api(hub, "STREAM.CREATE.DEAD", "{'name':'DEAD','subjects':['dead']}");
        failAJobWithInterest();
    }

    private void failAJobWithInterest() {
        LinkedServers.awaitInterest(site, "dead");
        api(
                site,
                "CONSUMER.CREATE.JOBS.w",
                "{'stream_name':'JOBS','config':{'durable_name':'w','ack_policy':'explicit',"
                        + "'metadata':{'broker.dead_letter':'dead'}}}");
        request(site, "jobs", FULL);
        request(site, request(site, "$JS.API.CONSUMER.MSG.NEXT.JOBS.w", "").ackSubject(), "+TERM");
    }

    private void copyAtHub(String kind) {
        api(
                hub,
                "STREAM.CREATE.COPY",
                "{'name':'COPY','%s':%s}".formatted(kind, kind.equals("mirror") ? OF_SITE : '[' + OF_SITE + ']'));
    }

    private static String problemOfCopy(NatsBroker server) {
        return api(server, "STREAM.INFO.COPY", "")
                .findValuesAsString("description")
                .toString();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCarryTheDeadLetterOfAFullMessageThereAndBack(boolean byWebSocket) {
        start(MAX, byWebSocket);

        failAJob();
        api(
                site,
                "STREAM.CREATE.COPY",
                "{'name':'COPY','max_msg_size':" + MAX
                        + ",'sources':[{'name':'DEAD','external':{'api':'$JS.hub.API'}}]}");

        advanceUntil("the sourced dead letter", () -> messages(site, "COPY") == 1);
        assertNeverClosed();
    }

    @Test
    void shouldHoldADeadLetterUntilAReloadRaisesTheLimit() {
        start(SMALL);

        failAJob();
        Await.until(
                "the reason",
                () -> api(site, "CONSUMER.INFO.JOBS.w", "").toString().contains(TOO_LARGE));
        hub.reload(LinkedServers.options("hub", hubConf(MAX)));

        advanceUntil("the dead letter", () -> messages(hub, "DEAD") == 1);
        assertNeverClosed();
    }

    @Test
    void shouldNotReportADeadLetterThatOnlyAnObserverMisses() {
        start(SMALL);
        try (RawClient observer = LinkedServers.connect(hub)) {
            observer.send("SUB dead 1\r\n");
            api(site, "STREAM.CREATE.DEAD", "{'name':'DEAD','subjects':['dead']}");

            failAJobWithInterest();

            Await.until(
                    "the ack",
                    () -> api(site, "CONSUMER.INFO.JOBS.w", "")
                                    .at("/ack_floor/stream_seq")
                                    .asInt()
                            == 1);
            servers.awaitLog("does not cross this connection");
            assertThat(servers.log()).noneMatch(line -> line.contains("holds dead letters"));
        }
    }

    @Test
    void shouldReportAWithheldDeadLetterThatNoStreamAcknowledges() {
        start(SMALL);
        try (RawClient observer = LinkedServers.connect(site)) {
            observer.send("SUB dead 1\r\n").expectSilenceUntilPong();

            failAJob();

            advanceUntil(
                    "the reason",
                    () -> api(site, "CONSUMER.INFO.JOBS.w", "").toString().contains(TOO_LARGE));
        }
    }

    @Test
    void shouldLogAScheduleWhoseMessageIsRejected() {
        site = servers.start("site", jetStream("site"));
        api(site, "STREAM.CREATE.S", "{'name':'S','subjects':['s.>'],'allow_msg_schedules':true}");
        try (RawClient client = LinkedServers.connect(site, "\"headers\":true")) {
            // The subject of the schedule becomes a header of its message.
            String headers = "NATS/1.0\r\nNats-Schedule: @every 1s\r\nNats-Schedule-Target: s.target\r\nA: "
                    + "x".repeat(65_300) + "\r\n\r\n";
            client.send("HPUB s.%s %d %d\r\n%s\r\n"
                    .formatted("p".repeat(300), headers.length(), headers.length(), headers));

            advanceUntil(
                    "the warning",
                    () -> servers.log().stream()
                            .anyMatch(line -> line.contains("rejects the message of the schedule")
                                    && line.contains("header size exceeds")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mirror", "sources"})
    void shouldKeepACopyWaitingAtAMessageThatCannotCross(String kind) {
        start(SMALL);
        request(site, "jobs", "before");
        request(site, "jobs", FULL);
        request(site, "jobs", "after");

        copyAtHub(kind);
        advanceUntil("the reason", () -> problemOfCopy(hub).contains(TOO_LARGE));
        assertThat(messages(hub, "COPY")).isEqualTo(1);
        hub.reload(LinkedServers.options("hub", hubConf(MAX)));

        advanceUntil(
                "all messages",
                () -> messages(hub, "COPY") == 3 && problemOfCopy(hub).equals("[]"));
        assertNeverClosed();
    }

    @Test
    void shouldSayWhyASourceWaitsAtMaxMsgSizeUntilTheMessageIsDeleted() {
        start(MAX);
        request(site, "jobs", "x".repeat(100));
        request(site, "jobs", "x".repeat(101));

        api(site, "STREAM.CREATE.COPY", "{'name':'COPY','max_msg_size':100,'sources':[{'name':'JOBS'}]}");
        advanceUntil("the reason", () -> problemOfCopy(site).contains("message size exceeds maximum allowed"));
        assertThat(messages(site, "COPY")).isEqualTo(1);
        servers.awaitLog("waits after message 1 of 'JOBS'");
        api(site, "STREAM.MSG.DELETE.JOBS", "{'seq':2}");

        advanceUntil("the end of the error", () -> problemOfCopy(site).equals("[]"));
    }

    @Test
    void shouldAnswerGetsOfAFullMessage() {
        start(MAX);
        request(site, "jobs", FULL);
        LinkedServers.awaitInterest(hub, "$JS.site.API.DIRECT.>");

        assertThat(request(hub, "$JS.site.API.DIRECT.GET.JOBS", "{\"seq\":1}").payload())
                .isEqualTo(FULL);
        String encoded =
                request(hub, "$JS.site.API.STREAM.MSG.GET.JOBS", "{\"seq\":1}").payload();
        assertThat(JSON.readTree(encoded).at("/message/data").binaryValue()).hasSize(MAX);
    }

    @Test
    void shouldAnswerWithAnErrorWhatCannotCross() {
        start(SMALL);
        request(site, "jobs", FULL);

        assertThat(request(hub, "$JS.site.API.DIRECT.GET.JOBS", "{\"seq\":1}").headers())
                .startsWith("NATS/1.0 413 ")
                .contains(TOO_LARGE);
        String response =
                request(hub, "$JS.site.API.STREAM.MSG.GET.JOBS", "{\"seq\":1}").payload();
        assertThat(JSON.readTree(response).at("/error/description").asString()).contains(TOO_LARGE);
        assertThat(request(site, "$JS.hub.API.INFO", FULL).headers()).startsWith("NATS/1.0 503");
        servers.awaitLog("does not cross this connection");
        assertNeverClosed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "all", "explicit"})
    void shouldPassADeliveryThatCannotCrossOnlyIfItComesAgain(String ackPolicy) {
        start(SMALL);
        request(site, "jobs", FULL);
        request(site, "jobs", "next");
        api(
                site,
                "CONSUMER.CREATE.JOBS.w",
                "{'stream_name':'JOBS','config':{'durable_name':'w','ack_policy':'" + ackPolicy + "'}}");
        boolean isPassed = ackPolicy.equals("explicit");

        assertThat(request(hub, "$JS.site.API.CONSUMER.MSG.NEXT.JOBS.w", "5").headers())
                .contains(TOO_LARGE);

        JsonNode info = api(site, "CONSUMER.INFO.JOBS.w", "");
        assertThat(info.at("/ack_floor/stream_seq").asInt()).isZero();
        assertThat(info.path("num_pending").asInt()).isEqualTo(2);
        assertThat(info.path("num_deferred").asInt(0)).isEqualTo(isPassed ? 1 : 0);
        assertThat(info.path("num_waiting").asInt()).isZero();
    }

    @Test
    void shouldEndASnapshotWhoseChunkCannotCrossWithAnError() {
        start(SMALL);
        request(
                site,
                "jobs",
                new Random(1)
                        .ints(MAX, 'a', 'z')
                        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                        .toString());
        try (RawClient receiver = LinkedServers.connect(hub, "\"headers\":true")) {
            receiver.send("SUB chunks 1\r\n");
            LinkedServers.awaitInterest(site, "chunks");

            api(site, "STREAM.SNAPSHOT.JOBS", "{'deliver_subject':'chunks','chunk_size':4096}");

            assertThat(receiver.readLine()).startsWith("HMSG chunks");
            assertThat(receiver.readLine()).startsWith("NATS/1.0 413 ");
        }
    }

    @Test
    void shouldSendNoLineThatExceedsTheLimitOfTheOtherServer() {
        hub = servers.start("hub", "max_control_line: 256\nleafnodes { listen: \"127.0.0.1:-1\" }");
        site = servers.start(
                "site", "max_control_line: 8192\nleafnodes { remotes: [{ url: \"" + hub.leafNodeUri() + "\" }] }");
        String subject = "s".repeat(5_000);
        try (RawClient there = LinkedServers.connect(hub).send("SUB * 1\r\n");
                RawClient here = LinkedServers.connect(site)) {
            LinkedServers.awaitInterest(site, "*");

            here.send("SUB %s.s 1\r\nPUB %s 0\r\n\r\nPUB done 0\r\n\r\n".formatted(subject, subject));

            there.expect("MSG done 1 0\r\n");
            servers.awaitLog("exceed the 4096 bytes that max_control_line allows");
            assertNeverClosed();
        }
    }

    @Test
    void shouldKeepARouteOpenForMoreQueueNamesThanALineHolds() {
        try (TestCluster cluster = TestCluster.startWith(2, "", "");
                RawClient subscriber = LinkedServers.connect(cluster.get(0));
                RawClient publisher = LinkedServers.connect(cluster.get(1))) {
            for (int i = 0; i < 20; i++) {
                subscriber.send("SUB wide %s%d %d\r\n".formatted("q".repeat(4_000), i, i));
            }
            subscriber.send("SUB done 99\r\n");
            Await.until(
                    "the interest",
                    () -> LinkedServers.linksOf(cluster.get(1)).routes(true).stream()
                            .flatMap(route -> route.connection().subscriptions().stream())
                            .anyMatch(subscription -> subscription.subject().equals("done")));

            publisher.send("PUB wide 0\r\n\r\nPUB done 0\r\n\r\n");

            subscriber.expect("MSG done 99 0\r\n");
        }
    }
}
