package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.monitoring.refusals.Counted;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nobody gains the server's rights by naming a subject that it publishes to. nats-server has no such rule. */
@Tag("full")
class IndirectPublishingTest {
    private static final String CONF = """
            jetstream { store_dir: '%s', domain: hub }
            leafnodes { listen: "127.0.0.1:-1" }
            accounts {
              A {
                jetstream: enabled
                exports: [{service: "$JS.API.>"}, {service: "TEAM.c.>"}, {stream: "TEAM.live.>"}, {stream: "deliver.C.>"}, {stream: "$JS.ACME.DELIVER.>"}]
                mappings: {"alias.>": "ORDERS.>"}
                imports: [{service: {account: B, subject: "$JS.API.>"}, to: "other.API.>"}]
                users: [
                  {user: owner, password: p}
                  {user: team, password: p, permissions: {
                    publish: ["$JS.API.*.*.TEAM", "$JS.API.*.*.TEAM.>", "$JS.API.CONSUMER.MSG.NEXT.TEAM.*", "$JS.ACK.TEAM.>", "TEAM.>", "SHARED.>"]
                    subscribe: {deny: "secret.>"}}}
                  {user: sampler, password: p, permissions: {
                    publish: ["TEAM.own.>", "$JS.API.DIRECT.GET.TEAM.TEAM.get.>"]
                    subscribe: {allow: ["_INBOX.>", "TEAM.live.>"], deny: "TEAM.own.secret"}}}
                  {user: worker, password: p, permissions: {publish: "$JS.API.CONSUMER.>", subscribe: ["_INBOX.>", "jobs workers"]}}
                  {user: admin, password: p, permissions: {publish: {allow: "$JS.API.>", deny: "secret.>"}, subscribe: "_INBOX.>"}}
                ]
              }
              B {
                jetstream: enabled
                exports: [{service: "$JS.API.>"}]
                imports: [{service: {account: A, subject: "$JS.API.>"}, to: "a.API.>"}]
                users: [{user: b, password: p}]
              }
              C {
                jetstream: enabled
                imports: [
                  {service: {account: A, subject: "$JS.API.>"}, to: "$JS.a.API.>"}
                  {service: {account: A, subject: "TEAM.c.>"}, to: "a.>"}
                  {stream: {account: A, subject: "deliver.C.>"}, to: "in.>"}
                  {stream: {account: A, subject: "TEAM.live.>"}, to: "live.>"}
                  {stream: {account: A, subject: "$JS.ACME.DELIVER.>"}}
                ]
                users: [
                  {user: c, password: p}
                  {user: reader, password: p, permissions: {publish: ["$JS.a.API.CONSUMER.>", "a.own.>"], subscribe: ["_INBOX.>", "in.>", "live.own"]}}
                ]
              }
            }
            """;
    private static final String DELETE = "$JS.API.STREAM.DELETE.ORDERS";

    /** Subjects that the user {@code team} may not name. */
    private static final List<String> FORBIDDEN = List.of(
            DELETE,
            "$JS.hub.API.STREAM.PURGE.ORDERS",
            "$JS.ACK.ORDERS.c.1.1.1.0.0",
            "$JS.FC.ORDERS.c.x",
            "$BROKER.API.REDRIVE.START.ORDERS",
            "$SYS.REQ.SERVER.PING",
            "_GR_.cccccc.ssssss.ORDERS.new",
            "$KV.later.key",
            "$O.later.M.name",
            "$MQTT.msgs.topic",
            "other.API.STREAM.DELETE.ORDERS",
            "ORDERS.new",
            "secret.command");

    /** An inbox, subjects to which it may subscribe, and a stream to which it may publish. */
    private static final List<String> PERMITTED = List.of("_INBOX.x", "_INBOX_team.x", "events.x", "SHARED.x");

    /** Requests with a subject at {@code %s}, in the body or else as the reply subject. */
    enum Place {
        REPUBLISH("$JS.API.STREAM.UPDATE.TEAM", team("'republish':{'src':'TEAM.x','dest':'%s'}")),
        REPUBLISH_WITH_WILDCARD(
                "$JS.API.STREAM.UPDATE.TEAM", team("'republish':{'src':'TEAM.*','dest':'%s.{{wildcard(1)}}'}")),
        REPUBLISH_BY_DOMAIN("$JS.hub.API.STREAM.UPDATE.TEAM", team("'republish':{'src':'TEAM.x','dest':'%s'}")),
        RESTORE("$JS.API.STREAM.RESTORE.TEAM", "{'config':" + team("'republish':{'src':'TEAM.x','dest':'%s'}") + '}'),
        PUSH("$JS.API.CONSUMER.CREATE.TEAM", "{'stream_name':'TEAM','config':{'deliver_subject':'%s'}}"),
        SNAPSHOT("$JS.API.STREAM.SNAPSHOT.TEAM", "{'deliver_subject':'%s'}"),
        PUBLISH_ACK("TEAM.x", ""),
        API_RESPONSE("$JS.API.STREAM.INFO.TEAM", ""),
        DIRECT_GET("$JS.API.DIRECT.GET.TEAM.TEAM.x", ""),
        PULL("$JS.API.CONSUMER.MSG.NEXT.TEAM.c", ""),
        DOUBLE_ACK("$JS.ACK.TEAM.c.1.1.1.0.0", "");

        private final String subject;
        private final String body;

        Place(String subject, String body) {
            this.subject = subject;
            this.body = body;
        }
    }

    private final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();

    @TempDir
    private Path folder;

    private EmbeddedServer server;
    private JetStreamWire owner;
    private JetStreamWire team;

    @BeforeEach
    void start() {
        server = EmbeddedServer.start(CONF.formatted(folder), new ServerLog() {
            @Override
            public void write(Level level, String text) {
                if (text.contains("nothing is published")) {
                    warnings.add(text);
                }
            }

            @Override
            public boolean isEnabled(Level level) {
                return level == Level.WARN;
            }
        });
        owner = connect("owner");
        team = connect("team");
        Stream.of("ORDERS", "SHARED", "TEAM").forEach(name -> owner.stream(name, ""));
    }

    @AfterEach
    void stop() {
        team.close();
        owner.close();
        server.close();
    }

    private JetStreamWire connect(String user) {
        return new JetStreamWire(server.port(), user, "p");
    }

    private static String team(String fields) {
        return "{'name':'TEAM','subjects':['TEAM.>'],'storage':'memory','allow_direct':true," + fields + '}';
    }

    private static String republishing(String source, String destination) {
        return team("'republish':{'src':'" + source + "','dest':'" + destination + "'}");
    }

    private static String errorOf(JetStreamWire.Message response) {
        return response.json().path("error").path("description").asString("");
    }

    private String update(JetStreamWire user, String config) {
        return errorOf(user.ask("$JS.API.STREAM.UPDATE.TEAM", config));
    }

    /** Whether the request is refused for the subject; it may fail for another reason. */
    private boolean isRefused(Place place, String subject) {
        if (!place.body.isEmpty()) {
            return errorOf(team.ask(place.subject, place.body.formatted(subject)))
                    .matches(".* (needs the permission|belongs to the server's API).*");
        }
        try (TraceClient client = new TraceClient(server, "team")) {
            return client.send("PUB " + place.subject + ' ' + subject + " 0\r\n\r\n")
                    .contains("-ERR 'Permissions Violation for Publish with Reply of \"" + subject + "\"'");
        }
    }

    private void expectWarningAbout(String subject) throws InterruptedException {
        assertThat(warnings.poll(30, TimeUnit.SECONDS)).contains('"' + subject);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseExactlyTheSubjectsThatTheUserMayNotName(Place place) {
        assertThat(FORBIDDEN).allMatch(subject -> isRefused(place, subject));
        assertThat(owner.state("ORDERS").path("messages").asInt(-1)).isZero();
        assertThat(PERMITTED).noneMatch(subject -> isRefused(place, subject));
    }

    @Test
    void shouldRepublishToASubscriberAndIntoAStreamOfTheUser() {
        int events = team.listen("events.>");
        assertThat(update(team, republishing("TEAM.>", "events.>"))).isEmpty();
        team.publish("TEAM.x", "one");
        assertThat(team.next(events).payload()).isEqualTo("one");

        owner.consumer("SHARED", "c", "");
        assertThat(update(team, republishing("TEAM.>", "SHARED.>"))).isEmpty();
        team.publish("TEAM.x", "two");
        assertThat(owner.fetch("SHARED", "c").payload()).isEqualTo("two");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{{wildcard(1)}}.new",
                "$1.new",
                "{{split(1,-)}}",
                "$JS.{{split(1,-)}}",
                "ORDERS.{{partition(2,1)}}"
            })
    void shouldRefuseADestinationThatThePublisherCanTurnIntoAForbiddenOne(String destination) {
        assertThat(update(team, republishing("TEAM.*", destination)))
                .endsWith("needs the permission to publish there, because a stream or a service can receive it");
    }

    @Test
    void shouldAcceptAnUpdateThatLeavesTheSubjectAsItWas() {
        String config = republishing("TEAM.>", "ORDERS.>");
        String consumer = "{'stream_name':'TEAM','config':{'durable_name':'c','deliver_subject':'secret.x'}}";
        assertThat(update(owner, config)).isEmpty();
        assertThat(errorOf(owner.ask("$JS.API.CONSUMER.CREATE.TEAM.c", consumer)))
                .isEmpty();

        assertThat(update(team, config.replace("'storage'", "'max_msgs':5,'storage'")))
                .isEmpty();
        assertThat(errorOf(team.ask("$JS.API.CONSUMER.CREATE.TEAM.c", consumer)))
                .isEmpty();
    }

    @Test
    void shouldFollowTheSubjectsOfStreams() {
        owner.api("STREAM.UPDATE.ORDERS", "{'name':'ORDERS','subjects':['moved.>'],'storage':'memory'}");
        assertThat(isRefused(Place.PUBLISH_ACK, "ORDERS.new")).isFalse();
        assertThat(isRefused(Place.PUBLISH_ACK, "moved.new")).isTrue();

        owner.api("STREAM.DELETE.ORDERS", "");
        assertThat(isRefused(Place.PUBLISH_ACK, "moved.new")).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseASubjectWhileAStreamOfAnImporterStoresIt(Place place) {
        try (JetStreamWire importer = connect("c")) {
            importer.stream("IN", "'subjects':['in.stored.>']");

            assertThat(isRefused(place, "deliver.C.stored.x")).isTrue();
            assertThat(isRefused(place, "deliver.C.live.x")).isFalse();

            importer.api("STREAM.DELETE.IN", "");
            assertThat(isRefused(place, "deliver.C.stored.x")).isFalse();
        }
    }

    @Test
    void shouldNotAcknowledgeIntoAStreamOfAnImporter() {
        try (JetStreamWire importer = connect("c")) {
            importer.stream("IN", "'subjects':['in.stored.>']");
            importer.stream("OWN", "'subjects':['own.>']");
            int acks = importer.listen("acks");

            owner.raw("PUB deliver.C.stored.x own.x 3\r\none\r\nPUB deliver.C.stored.x acks 3\r\ntwo\r\n");

            assertThat(importer.next(acks).payload()).contains("\"seq\":2");
            assertThat(importer.stored("IN", 1).payload()).isEqualTo("one");
            assertThat(importer.publish("own.x", "")).contains("\"seq\":1");
        }
    }

    @Test
    void shouldRepublishToTheClientsOfAnImporter() {
        try (JetStreamWire importer = connect("c")) {
            importer.stream("IN", "'subjects':['in.stored.>']");
            int live = importer.listen("in.live.>");

            assertThat(update(team, republishing("TEAM.>", "deliver.C.>"))).contains("needs the permission");
            assertThat(update(team, republishing("TEAM.>", "deliver.C.live.>"))).isEmpty();
            team.publish("TEAM.x", "one");

            assertThat(importer.next(live).payload()).isEqualTo("one");
        }
    }

    @Test
    void shouldNotMapWhatTheServerPublishes() {
        int unmapped = team.listen("alias.>");
        assertThat(update(team, republishing("TEAM.>", "alias.>"))).isEmpty();

        team.raw("PUB TEAM.x alias.ack 0\r\n\r\n");

        assertThat(List.of(team.next(unmapped).subject(), team.next(unmapped).subject()))
                .containsExactlyInAnyOrder("alias.x", "alias.ack");
        assertThat(owner.state("ORDERS").path("messages").asInt(-1)).isZero();
    }

    @Test
    void shouldLetAStreamRecordInboxes() {
        owner.stream("AUDIT", "'subjects':['_INBOX_team.>'],'no_ack':true");

        assertThat(isRefused(Place.PUBLISH_ACK, "_INBOX_team.x")).isFalse();
    }

    @Test
    void shouldLetWorkersAndAdministratorsSetUpSubscriptions() {
        try (JetStreamWire worker = connect("worker");
                JetStreamWire admin = connect("admin")) {
            worker.consumer("ORDERS", "c", "'deliver_subject':'jobs','deliver_group':'workers'");
            assertThat(errorOf(worker.ask(Place.PUSH.subject, Place.PUSH.body.formatted("events.x"))))
                    .isEqualTo("deliver subject \"events.x\" needs the permission to publish or to subscribe there");

            assertThat(update(admin, republishing("TEAM.>", "events.>"))).isEmpty();
            assertThat(update(admin, republishing("TEAM.>", "secret.>"))).contains("needs the permission");
            assertThat(update(admin, republishing("TEAM.>", "ORDERS.>"))).contains("needs the permission");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Nats-Client-Permissions: >;;>;", "nats-client-permissions:>;;>;", "Nats-Leaf-Permissions: >;;>;"
            })
    void shouldIgnoreClaimedPermissions(String header) {
        assertThat(errorOf(team.ask("$JS.API.STREAM.UPDATE.TEAM", republishing("TEAM.>", "ORDERS.>"), header)))
                .contains("needs the permission");
    }

    @Test
    void shouldKeepAnotherAccountFromTheStreams() {
        try (JetStreamWire other = connect("b")) {
            assertThat(errorOf(other.ask("a.API.STREAM.UPDATE.TEAM", republishing("TEAM.>", "ORDERS.>"))))
                    .contains("must be set by a user of the stream's account");
            assertThat(errorOf(other.ask("a.API.STREAM.UPDATE.TEAM", republishing("TEAM.>", "events.>"))))
                    .isEmpty();
        }
    }

    @Test
    void shouldHoldALeafNodeToItsPermissions() {
        String config = JetStreamWire.quoted(republishing("TEAM.>", "ORDERS.>"));
        int answers = owner.listen("_INBOX.leaf");
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"team\",\"pass\":\"p\"")) {
            leaf.send("LMSG TEAM.x ORDERS.new 0\r\n\r\n")
                    .send("LMSG TEAM.x " + DELETE + " 0\r\n\r\n")
                    .send("LMSG $JS.API.STREAM.UPDATE.TEAM _INBOX.leaf " + config.length() + "\r\n" + config + "\r\n");

            assertThat(errorOf(owner.next(answers))).contains("needs the permission");
            assertThat(owner.state("TEAM").path("messages").asInt(-1)).isZero();
        }
    }

    private void allowSchedules() {
        assertThat(update(owner, team("'allow_msg_schedules':true"))).isEmpty();
    }

    private static String[] schedule(String target) {
        return new String[] {"Nats-Schedule: @hourly", "Nats-Schedule-Target: " + target};
    }

    @Test
    void shouldLetAClientForwardTheHeadersOfASchedule() {
        allowSchedules();
        owner.api("STREAM.DELETE.SHARED", "");
        int forwarded = owner.listen("SHARED.x");

        team.post("SHARED.x", "copy", schedule("ORDERS.new"));

        assertThat(owner.next(forwarded).payload()).isEqualTo("copy");
    }

    @Test
    void shouldLetALeafNodeDeliverAScheduleButNotPublishIt() {
        allowSchedules();
        owner.api("STREAM.DELETE.SHARED", "");
        int delivered = owner.listen("SHARED.x");
        String block = "NATS/1.0\r\n" + String.join("\r\n", schedule("ORDERS.x")) + "\r\n\r\n";
        String rest = " " + block.length() + ' ' + block.length() + "\r\n" + block + "\r\n";
        int published = owner.listen("TEAM.s");
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"team\",\"pass\":\"p\"")) {
            leaf.send("HMSG TEAM.s" + rest).send("HMSG SHARED.x $JS.ACK.S.c.1.1.1.1.0" + rest);

            assertThat(owner.next(delivered).headers()).contains("ORDERS.x");
            owner.expectNothing(published);
        }
    }

    @Test
    void shouldKeepTheSchedulesOfAnImporterToWhatItImports() throws InterruptedException {
        allowSchedules();
        try (JetStreamWire importer = connect("c");
                TraceClient reader = new TraceClient(server, "reader")) {
            importer.post("a.s", "", schedule("TEAM.x"));
            expectWarningAbout("TEAM.x");
            assertThat(importer.publish("a.s", "", schedule("TEAM.c.x"))).contains("\"seq\":1");

            assertThat(reader.publish("a.own.s", schedule("TEAM.c.x")))
                    .containsExactly("-ERR 'Permissions Violation for Publish to \"TEAM.c.x\"'");
            assertThat(reader.publish("a.own.s", schedule("TEAM.c.own.x"))).isEmpty();
            assertThat(importer.publish("a.x", "")).contains("\"seq\":3");
        }
    }

    private static String[] cancel(String schedule) {
        return new String[] {"Nats-Schedule-Next: purge", "Nats-Scheduler: " + schedule};
    }

    private static String[] sample(String source, String target) {
        return new String[] {
            "Nats-Schedule: @hourly", "Nats-Schedule-Target: " + target, "Nats-Schedule-Source: " + source
        };
    }

    private static String violation(String subject) {
        return "-ERR 'Permissions Violation for Publish to \"" + subject + "\"'";
    }

    @Test
    void shouldLetAUserCancelOnlyTheSchedulesThatTheyCouldReplace() {
        allowSchedules();
        owner.publish("TEAM.job", "", schedule("TEAM.x"));
        owner.publish("TEAM.own.job", "", schedule("TEAM.x"));
        try (TraceClient sampler = new TraceClient(server, "sampler")) {
            assertThat(sampler.publish("TEAM.own.x", cancel("TEAM.job"))).containsExactly(violation("TEAM.job"));
            assertThat(sampler.publish("TEAM.own.x", cancel("TEAM.own.job"))).isEmpty();
        }

        assertThat(owner.api("STREAM.INFO.TEAM", "{'subjects_filter':'TEAM.>'}"))
                .contains("\"TEAM.job\"")
                .doesNotContain("\"TEAM.own.job\"");
    }

    @Test
    void shouldLetAUserSampleOnlyTheSubjectsThatTheyHaveAccessTo() {
        allowSchedules();
        try (TraceClient sampler = new TraceClient(server, "sampler")) {
            for (String source : List.of("TEAM.own.x", "TEAM.live.x", "TEAM.get.x")) {
                assertThat(sampler.publish("TEAM.own.s", sample(source, "TEAM.own.copy")))
                        .isEmpty();
            }
            for (String source : List.of("TEAM.x", "TEAM.own.secret")) {
                assertThat(sampler.publish("TEAM.own.s", sample(source, "TEAM.own.copy")))
                        .containsExactly(violation(source));
            }
        }
    }

    @Test
    void shouldKeepALeafNodeFromTheSchedulesAndSourcesOfOthers() {
        allowSchedules();
        int published = owner.listen("TEAM.own.*");
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"sampler\",\"pass\":\"p\"")) {
            for (String[] headers : List.of(cancel("TEAM.job"), sample("TEAM.x", "TEAM.own.copy"))) {
                String block = "NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
                leaf.send("HMSG TEAM.own.s " + block.length() + ' ' + block.length() + "\r\n" + block + "\r\n");
            }
            leaf.send("LMSG TEAM.own.last 0\r\n\r\n");

            assertThat(owner.next(published).subject()).isEqualTo("TEAM.own.last");
        }
    }

    @Test
    void shouldKeepAnImporterFromTheSchedulesAndSourcesThatItDoesNotImport() throws InterruptedException {
        allowSchedules();
        try (JetStreamWire importer = connect("c");
                TraceClient reader = new TraceClient(server, "reader")) {
            importer.post("a.x", "", cancel("TEAM.job"));
            expectWarningAbout("TEAM.job");
            importer.post("a.s", "", sample("TEAM.x", "TEAM.c.copy"));
            assertThat(importer.publish("a.s", "", sample("TEAM.live.x", "TEAM.c.copy")))
                    .contains("\"seq\":1");

            assertThat(reader.publish("a.own.x", cancel("TEAM.c.s"))).containsExactly(violation("TEAM.c.s"));
            assertThat(reader.publish("a.own.s", sample("TEAM.live.x", "TEAM.c.own.copy")))
                    .containsExactly(violation("TEAM.live.x"));
            assertThat(reader.publish("a.own.s", sample("TEAM.live.own", "TEAM.c.own.copy")))
                    .isEmpty();
            assertThat(reader.publish("a.own.x", cancel("TEAM.c.own.s"))).isEmpty();
        }
    }

    @Test
    void shouldLetAClientForwardWhatARepeatingScheduleHasPublished() {
        allowSchedules();
        try (TraceClient sampler = new TraceClient(server, "sampler")) {
            assertThat(sampler.publish(
                            "TEAM.own.x", "Nats-Scheduler: TEAM.job", "Nats-Schedule-Next: 2030-01-01T00:00:00Z"))
                    .isEmpty();
        }
    }

    @Test
    void shouldDeliverToARestrictedUserOfAnotherAccount() {
        owner.publish("ORDERS.new", "one");
        try (JetStreamWire reader = connect("reader")) {
            int delivered = reader.listen("in.x");

            assertThat(errorOf(reader.ask("$JS.a.API.CONSUMER.CREATE.ORDERS", push("deliver.C.x"))))
                    .isEmpty();

            assertThat(reader.next(delivered).payload()).isEqualTo("one");
            assertThat(errorOf(reader.ask("$JS.a.API.CONSUMER.CREATE.ORDERS", push("TEAM.x"))))
                    .contains("must be set by a user of the stream's account");
        }
    }

    private static String push(String subject) {
        return "{'stream_name':'ORDERS','config':{'deliver_subject':'" + subject + "'}}";
    }

    @Test
    void shouldNotTakeARestrictedUserForOneOfAnotherAccount() {
        String body = Place.PUSH.body.formatted("secret.x");

        assertThat(errorOf(team.ask(Place.PUSH.subject, body, "Nats-Request-Info: {\"acc\":\"B\"}")))
                .contains("needs the permission");
    }

    @Test
    void shouldRefuseAnotherAccountOnlyTheDeliverSubjectsOfApisAndStreams() {
        try (JetStreamWire importer = connect("c")) {
            Predicate<String> isAccepted =
                    subject -> errorOf(importer.ask("$JS.a.API.CONSUMER.CREATE.ORDERS", push(subject)))
                            .isEmpty();

            assertThat(isAccepted)
                    .accepts("$JS.ACME.DELIVER.x")
                    .rejects(DELETE, "$KV.later.key", "TEAM.x", "other.API.x");
        }
    }

    @Test
    void shouldLetAnotherAccountHaveDeliveriesByAServiceOfItsOwn() {
        try (JetStreamWire exporter = connect("b")) {
            assertThat(errorOf(exporter.ask("a.API.CONSUMER.CREATE.ORDERS", push("other.API.x"))))
                    .isEmpty();
        }
    }

    @Test
    void shouldCheckAScheduleThatAnImporterStores() {
        try (JetStreamWire importer = connect("c");
                TraceClient client = new TraceClient(server, "team")) {
            importer.stream("IN", "'subjects':['live.>','payments.>'],'allow_msg_schedules':true");

            assertThat(client.publish("TEAM.live.s", schedule("payments.x"))).containsExactly(violation("payments.x"));
        }
    }

    @Test
    void shouldPassTheMessageOfAScheduleToAServiceWithoutItsCancellation() {
        try (TestServer leaf = TestServer.start("""
                leafnodes { remotes: [{url: "nats://owner:p@127.0.0.1:%d", account: A}] }
                accounts {
                  A { exports: [{service: mail}], users: [{user: a, password: p}] }
                  B { imports: [{service: {account: A, subject: mail}}], users: [{user: b, password: p}] }
                }
                """.formatted(server.leafNodePort()));
                JetStreamWire service = new JetStreamWire(leaf.port(), "a", "p");
                JetStreamWire importer = new JetStreamWire(leaf.port(), "b", "p")) {
            int mail = service.listen("mail");

            importer.post("mail", "due", "Order: 1", "Nats-Scheduler: jobs.1", "Nats-Schedule-Next: purge");

            assertThat(service.next(mail).headers()).contains("Order: 1").doesNotContain("Nats-Schedule");
        }
    }

    @Test
    void shouldMirrorAnotherAccountWithADeliverPrefix() {
        owner.publish("ORDERS.new", "one");
        try (JetStreamWire importer = connect("c")) {
            importer.api(
                    "STREAM.CREATE.M",
                    "{'name':'M','storage':'memory','mirror':{'name':'ORDERS','external':{'api':'$JS.a.API','deliver':'$JS.ACME.DELIVER'}}}");
            server.advance(Duration.ofSeconds(1));

            Await.until(
                    "the message is mirrored",
                    () -> importer.state("M").path("messages").asInt() == 1);
        }
    }

    @Test
    void shouldLetARestrictedLeafNodeMirrorWithADeliverPrefix() {
        String config = JetStreamWire.quoted(Place.PUSH.body.formatted("$JS.site.DELIVER.M.x"));
        int answers = owner.listen("_INBOX.leaf");
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"team\",\"pass\":\"p\"")) {
            leaf.send("LMSG " + Place.PUSH.subject + " _INBOX.leaf " + config.length() + "\r\n" + config + "\r\n");

            assertThat(errorOf(owner.next(answers))).isEmpty();
        }
    }

    @Test
    void shouldCheckTheTargetOfASchedule() {
        allowSchedules();
        try (TraceClient client = new TraceClient(server, "team")) {
            assertThat(client.publish("TEAM.s", "Nats-Schedule: @hourly", "Nats-Schedule-Target: ORDERS.new"))
                    .containsExactly("-ERR 'Permissions Violation for Publish to \"ORDERS.new\"'");
            assertThat(client.publish("TEAM.s", "Nats-Schedule: @hourly", "Nats-Schedule-Target: TEAM.x"))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"'api':'ORDERS'", "'api':'$KV.later'", "'api':'other.API','deliver':'ORDERS'"})
    void shouldRefuseAPrefixOfASourceThatLeadsIntoAStream(String prefixes) {
        assertThat(update(team, team("'sources':[{'name':'S','external':{" + prefixes + "}}]")))
                .contains("needs the permission");
        assertThat(update(team, team("'sources':[{'name':'S','external':{'api':'other.API','deliver':'from.b'}}]")))
                .isEmpty();
    }

    @Test
    void shouldRefuseASubjectOfTheApiToAnUnrestrictedUser() {
        assertThat(update(owner, republishing("TEAM.x", DELETE)))
                .isEqualTo(
                        "republish destination \"" + DELETE + "\" belongs to the server's API; choose another subject");
    }

    /** As a stream that an earlier release has stored, this one passes no check of its destination. */
    @ParameterizedTest
    @ValueSource(strings = {"$JS", "other"})
    void shouldNotRepublishToAnApi(String prefix) throws InterruptedException {
        try (JetStreamWire other = connect("b")) {
            other.stream("ORDERS", "");
            assertThat(update(owner, republishing("TEAM.*.>", "{{wildcard(1)}}.API.>")))
                    .isEmpty();

            team.publish("TEAM." + prefix + ".STREAM.DELETE.ORDERS", "");
            expectWarningAbout(DELETE);
            Counted.assertCounted(server.broker().view().refusals(), RefusalCause.INDIRECT_PUBLISH_DENIED);

            assertThat(owner.api("STREAM.INFO.ORDERS", "")).doesNotContain("\"error\"");
            assertThat(other.api("STREAM.INFO.ORDERS", "")).doesNotContain("\"error\"");
            assertThat(warnings).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PUBLISH_ACK", "DIRECT_GET", "PULL"})
    void shouldNotRespondToAnApi(Place place) throws InterruptedException {
        owner.consumer("TEAM", "c", "");
        owner.publish("TEAM.x", "");

        owner.raw("PUB " + place.subject + ' ' + DELETE + " 0\r\n\r\n");

        expectWarningAbout(DELETE);
        assertThat(owner.api("STREAM.INFO.ORDERS", "")).doesNotContain("\"error\"");
    }

    @Test
    void shouldAnswerOnlyTheFlowControlOfAnOrigin() {
        int requests = owner.listen("fake.CONSUMER.>");
        int answers = owner.listen("$JS.FC.S.c.x");
        int deletions = owner.listen(DELETE);
        String source = "{'name':'S','external':{'api':'fake'},'consumer':{'name':'c','deliver_subject':'incoming'}}";
        assertThat(update(team, team("'sources':[" + source + ']'))).isEmpty();
        server.advance(Duration.ofSeconds(1));
        owner.post(
                owner.next(requests).reply(),
                "{'name':'c','config':{'deliver_subject':'incoming','ack_policy':'flow_control'}}");
        owner.state("TEAM");

        for (String stalled : List.of(DELETE, "$JS.FC.S.c.x")) {
            String block = "NATS/1.0 100 Idle Heartbeat\r\nNats-Consumer-Stalled: " + stalled + "\r\n\r\n";
            owner.raw("HPUB incoming " + block.length() + ' ' + block.length() + "\r\n" + block + "\r\n");
        }

        owner.next(answers);
        owner.expectNothing(deletions);
    }

    @Test
    void shouldSendTheRequestsOfASourceToNoOtherApi() throws InterruptedException {
        String ack = "$JS.ACK.hub.hash.ORDERS.c.1.1.1.0.0";
        assertThat(update(team, team("'sources':[{'name':'S','external':{'api':'" + ack + "'}}]")))
                .isEmpty();

        server.advance(Duration.ofSeconds(1));

        expectWarningAbout(ack);
    }

    @Test
    void shouldLetOnlyThoseRollUpAStreamWithSchedulesWhoMayPurgeIt() {
        allowSchedules();
        owner.publish("TEAM.x", "kept");
        try (RawClient sampler = wire("sampler");
                JetStreamWire importer = connect("c")) {
            sampler.send("HPUB TEAM.own.x 30 30\r\nNATS/1.0\r\nNats-Rollup: ALL\r\n\r\n\r\n");
            assertThat(sampler.readLine()).contains("Permissions Violation", "$JS.API.STREAM.PURGE.TEAM");
            assertThat(importer.publish("a.x", "", "Nats-Rollup: sub")).contains("\"seq\":2");
            assertThat(owner.state("TEAM").path("messages").asInt()).isEqualTo(2);
        }
        try (RawClient reader = wire("reader")) {
            reader.send("HPUB a.own.x 30 30\r\nNATS/1.0\r\nNats-Rollup: all\r\n\r\n\r\n");
            assertThat(reader.readLine()).contains("Permissions Violation");
        }

        team.publish("TEAM.x", "", "Nats-Rollup: all");

        assertThat(owner.state("TEAM").path("messages").asInt()).isOne();
    }

    private RawClient wire(String user) {
        RawClient client = RawClient.dial(server.port());
        client.readLine();
        client.send("CONNECT {\"verbose\":false,\"headers\":true,\"user\":\"" + user + "\",\"pass\":\"p\"}\r\n");
        return client;
    }
}
