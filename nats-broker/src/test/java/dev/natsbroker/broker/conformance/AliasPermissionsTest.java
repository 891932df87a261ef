package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A deny holds at every door, under every name that the server gives to a message, and costs a permitted user nothing. */
class AliasPermissionsTest {
    private static final String DENIED = """
            ["orders.vip.>", "$JS.API.INFO", "$JS.API.REDRIVE.>", "$JS.hub.API.STREAM.NAMES", "$KV.vault.>", "$JS.ACK.JOBS.>", "$JS.FC.JOBS.>", "$JS.ACK.*.*.LONG.>"]""";
    private static final String UNRELATED = """
            ["*", "vip.>", "*.secret.>", "$JS.API.STREAM.DELETE.*", "$JS.far.API.STREAM.>", "$JS.ACK.OTHER.>"]""";
    private static final String CONF = """
            server_name: H
            jetstream { store_dir: '%s', domain: hub }
            mqtt { listen: "127.0.0.1:-1" }
            leafnodes { listen: "127.0.0.1:-1" }
            default_js_domain: { REMOTE: far }
            accounts {
              A { jetstream: on, mappings: { "legacy.*": "orders.vip.$1" }
                imports: [{service: {account: B, subject: "$JS.API.>"}, to: "other.>"}, {service: {account: B, subject: orders.vip.x}, to: partner}]
                users: [
                  {user: a, password: p}
                  {user: nopub, password: p, permissions: {publish: {deny: %2$s}}}
                  {user: nosub, password: p, permissions: {subscribe: {deny: %2$s}}}
                  {user: pub, password: p, permissions: {publish: {deny: %3$s}}}
                  {user: sub, password: p, permissions: {subscribe: {deny: %3$s}}}
                  {user: lamp, password: p, permissions: {allow_responses: true}}
                  {user: site, password: p, permissions: {publish: "up.>", subscribe: ["work.* fast", "jobs.*", "jobs.* fast"]}}
                ] }
              B { jetstream: on, exports: [{service: "$JS.API.>"}, {service: orders.vip.x}], users: [{user: b, password: p}] }
              REMOTE { users: [
                {user: remote, password: p}
                {user: remote-nopub, password: p, permissions: {publish: {deny: ["$JS.API.>", "$KV.>"]}}}
                {user: remote-pub, password: p, permissions: {publish: ["$JS.far.API.>", "$BROKER.far.API.>"]}}
              ] }
            }
            no_auth_user: a
            """;
    private static final List<String> PREFIXED = Stream.of(
                    "",
                    "$MQTT.msgs.",
                    "$MQTT.rmsgs.",
                    "$sparkplug.certificates.",
                    "$MQTT.rmsgs.$sparkplug.certificates.",
                    "ORDERS.0.",
                    "ORDERS.3of8.",
                    "ORDERS-of8.3.",
                    "ORDERS.retired.",
                    "$MQTT.msgs.ORDERS.0.")
            .map(prefix -> prefix + "orders.vip.x")
            .toList();
    private static final List<String> OF_JETSTREAM = List.of(
            "$JS.API.INFO",
            "$JS.hub.API.INFO",
            "$JS.hub.API.STREAM.NAMES",
            "$BROKER.hub.API.REDRIVE.LIST",
            "$JS.hub.API.$KV.vault.k",
            "$JS.ACK.JOBS.c.1.1.1.0.0",
            "$JS.ACK.hub.hash.JOBS.c.1.1.1.0.0",
            "$JS.ACK.LONG.c.1.1.1.0.0",
            "$JS.FC.hub.hash.JOBS.c.x");
    private static final List<String> LOOKALIKES = List.of(
            "ORDERS.0.orders.new",
            "SHOP.0.orders.vip.x",
            "ORDERS.eu.orders.vip.x",
            "$MQTT.msgs.orders.new",
            "$JS.far.API.INFO",
            "$JS.ACK.OPEN.JOBS.1.1.1.0.0");
    private static final AtomicInteger NAMES = new AtomicInteger();

    @AutoClose
    private static TestServer server;

    @BeforeAll
    static void start(@TempDir Path folder) {
        assumeFalse(TestServer.isReference(), "nats-server judges only the name in use");
        server = TestServer.start(CONF.formatted(folder, DENIED, UNRELATED));
        try (JetStreamWire js = new JetStreamWire(server)) {
            js.stream(
                    "ORDERS-0",
                    "'subjects':['ORDERS.0.>'],'metadata':{'partition.of':'ORDERS'},'subject_transform':{'src':'ORDERS.0.>','dest':'>'}");
        }
    }

    private static Stream<Arguments> atEachDoor(Stream<String> subjects) {
        return subjects.flatMap(subject -> Stream.of(Door.values())
                .filter(door -> door.canName(subject))
                .map(door -> Arguments.of(door, subject)));
    }

    static Stream<Arguments> prefixed() {
        return atEachDoor(PREFIXED.stream());
    }

    static Stream<Arguments> aliases() {
        return atEachDoor(Stream.concat(PREFIXED.stream(), OF_JETSTREAM.stream()));
    }

    static Stream<Arguments> lookalikes() {
        return atEachDoor(LOOKALIKES.stream());
    }

    static Stream<Arguments> ofDefaultDomain() {
        return atEachDoor(Stream.of(
                        "$JS.API.STREAM.DELETE.S",
                        "$JS.far.API.STREAM.DELETE.S",
                        "$BROKER.API.REDRIVE.LIST",
                        "$KV.b.k"))
                .filter(row -> row.get()[0] == Door.CLIENT
                        || (row.get()[0] == Door.LEAF_NODE
                                && row.get()[1].toString().contains("far")));
    }

    static Stream<Arguments> ofServer() {
        return atEachDoor(Stream.of(
                "$JS.API.STREAM.DELETE.S",
                "$JS.hub.API.STREAM.PURGE.S",
                "$BROKER.API.REDRIVE.LIST",
                "$KV.vault.k",
                "$O.files.M.x",
                "$MQTT.rmsgs.a",
                "$JS.EVENT.ADVISORY.API",
                "$SYS.REQ.USER.INFO",
                "other.STREAM.DELETE.S"));
    }

    static Stream<Arguments> inboxes() {
        return atEachDoor(Stream.of(
                "_INBOX.a",
                "phone.answers",
                "partner",
                "$JS.FC.S.c.x",
                "$JS.SNAPSHOT.ACK.S.x",
                "$SYS._INBOX.x",
                "$JSC.R.x",
                "$MQTT.JSA.x.1"));
    }

    /** Whether the text that {@code publish} is given reaches a subscriber of everything. */
    private static boolean arrives(String watchingUser, Consumer<String> publish) {
        String text = "text" + NAMES.incrementAndGet();
        try (Door.Visitor watcher = Door.CLIENT.enter(server, watchingUser)) {
            watcher.subscribe(">");
            publish.accept(text);
            return watcher.hasGot(text);
        }
    }

    private static boolean publishes(Door door, String user, String subject, String watchingUser) {
        try (Door.Visitor visitor = door.enter(server, user)) {
            return arrives(watchingUser, text -> visitor.publish(subject, text));
        }
    }

    private static boolean receives(Door door, String user, String subject) {
        try (Door.Visitor visitor = door.enter(server, user);
                Door.Visitor sender = Door.CLIENT.enter(server, "a")) {
            visitor.subscribe("*.*.>");
            sender.publish(subject, "text");
            return visitor.hasGot("text");
        }
    }

    private static boolean responds(Door door, String reply) {
        try (Door.Visitor lamp = door.enter(server, "lamp");
                Door.Visitor phone = Door.CLIENT.enter(server, "a")) {
            lamp.subscribe("lamp.on");
            phone.publish("lamp.on " + reply, "request");
            assertThat(lamp.hasGot("request")).isTrue();
            return arrives("a", text -> lamp.publish(reply, text));
        }
    }

    @ParameterizedTest
    @MethodSource("aliases")
    void shouldDenyPublishingUnderEachName(Door door, String subject) {
        assertThat(publishes(door, "pub", subject, "a")).as("permitted").isTrue();
        assertThat(publishes(door, "nopub", subject, "a")).as("denied").isFalse();
    }

    @ParameterizedTest
    @MethodSource("prefixed")
    void shouldDenyReceivingUnderEachName(Door door, String subject) {
        assertThat(receives(door, "sub", subject)).as("permitted").isTrue();
        assertThat(receives(door, "nosub", subject)).as("denied").isFalse();
    }

    @ParameterizedTest
    @MethodSource("lookalikes")
    void shouldPassWhatOnlyLooksLikeADeniedSubject(Door door, String subject) {
        assertThat(publishes(door, "nopub", subject, "a")).isTrue();
    }

    @ParameterizedTest
    @MethodSource("ofDefaultDomain")
    void shouldDenyTheDefaultDomainUnderBothNames(Door door, String subject) {
        assertThat(publishes(door, "remote-pub", subject, "remote"))
                .as("permitted")
                .isTrue();
        assertThat(publishes(door, "remote-nopub", subject, "remote"))
                .as("denied")
                .isFalse();
    }

    @ParameterizedTest
    @MethodSource("ofServer")
    void shouldPermitNoResponseToTheServer(Door door, String reply) {
        assertThat(responds(door, reply)).isFalse();
    }

    @ParameterizedTest
    @MethodSource("inboxes")
    void shouldPermitAResponseWhereOneIsAwaited(Door door, String reply) {
        assertThat(responds(door, reply)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"CLIENT, partner, b", "DEVICE, partner, b", "LEAF_NODE, partner, b", "LEAF_NODE, legacy.x, a"})
    void shouldFollowTheAdministratorToADeniedSubject(Door door, String subject, String watchingUser) {
        assertThat(publishes(door, "nopub", subject, watchingUser)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "pub, $JS.ACK.JOBS.c.1.1.1.0.0, true",
        "site, $JS.ACK.JOBS.c.1.1.1.0.0, false",
        "lamp, $JS.ACK.JOBS.c.1.1.1.0.0, false",
        "site, _R_.a.b, false",
        "nopub, _GR_.aaaaaa.bbbbbb.$JS.ACK.JOBS.c.1.1.1.0.0, false"
    })
    void shouldTakeTheAcksOfALeafNodeOnlyIfTheyAreAllowed(String user, String subject, boolean isTaken) {
        assertThat(publishes(Door.LEAF_NODE, user, subject, "a")).isEqualTo(isTaken);
    }

    @ParameterizedTest
    @CsvSource({
        "work.a, work.* fast, true",
        "work.a, work.* slow, false",
        "work.a, work.*, false",
        "jobs.a, jobs.* fast, true",
        "jobs.a, jobs.* slow, false",
        "jobs.a, *.a slow, false",
        "jobs.a, jobs.*, true"
    })
    void shouldObeyTheQueuesOfAnAllowList(String subject, String subscription, boolean isServed) {
        for (Door door : List.of(Door.CLIENT, Door.LEAF_NODE)) {
            try (Door.Visitor visitor = door.enter(server, "site");
                    Door.Visitor sender = Door.CLIENT.enter(server, "a")) {
                visitor.subscribe(subscription);
                sender.publish(subject, "text");

                assertThat(visitor.hasGot("text")).as("%s", door).isEqualTo(isServed);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "CLIENT, nosub, in.a, false",
        "CLIENT, sub, in.b, true",
        "LEAF_NODE, nosub, in.c, true",
        "LEAF_NODE, sub, in.d, true",
        "LEAF_NODE, nosub, in.e q, true",
        "LEAF_NODE, sub, in.f q, true",
        "LEAF_NODE, nosub, $JS.M.mirror, true",
        "LEAF_NODE, nosub, deliver.site.S.source, true"
    })
    void shouldWithholdDeniedMessagesOfAConsumer(Door door, String user, String subscription, boolean isDelivered) {
        String name = "S" + NAMES.incrementAndGet();
        try (JetStreamWire js = new JetStreamWire(server);
                Door.Visitor reader = door.enter(server, user)) {
            js.stream(name, "'subject_transform':{'src':'%s.>','dest':'orders.>'}".formatted(name));
            js.publish(name + ".vip.x", "secret");
            js.publish(name + ".new", "open");
            reader.subscribe(subscription);

            js.consumer(name, "c", "'deliver_subject':'" + subscription.replace(" ", "','deliver_group':'") + "'");

            Await.until("the permitted message", () -> reader.hasGot("open"));
            assertThat(reader.hasGot("secret")).isEqualTo(isDelivered);
            assertThat(js.info(name, "c").path("num_deferred").asInt(0)).isEqualTo(isDelivered ? 0 : 1);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'republish':{'src':'NAME.*','dest':'ORDERS.0.orders.%s.$1'}
            'republish':{'src':'NAME.*','dest':'ORDERS.$1.orders.%s.x'}
            'republish':{'src':'NAME.*','dest':'$MQTT.$1.orders.%s.x'}
            'metadata':{'broker.dead_letter':'ORDERS.0.orders.%s.x'}
            """)
    void shouldNotLetAStreamPublishToAnAliasForItsUser(String fields) {
        String name = "S" + NAMES.incrementAndGet();
        String config =
                ("{'name':'NAME','subjects':['NAME.*'],'storage':'memory'," + fields + '}').replace("NAME", name);
        try (JetStreamWire js = new JetStreamWire(server.port(), "nopub", "p")) {
            assertThat(js.api("STREAM.CREATE." + name, config.formatted("vip"))).contains("needs the permission");
            assertThat(js.api("STREAM.CREATE." + name, config.formatted("new"))).doesNotContain("\"error\"");
        }
    }

    @ParameterizedTest
    @CsvSource({"ORDERS.0.orders.new ORDERS.0.orders.%s.x, Any: header", "up.a, Nats-Trace-Dest: ORDERS.0.orders.%s.x"})
    void shouldNotLetAMessageNameAnAlias(String subjects, String header) {
        try (TraceClient client = new TraceClient(server, "nopub")) {
            assertThat(client.publish(subjects.formatted("new"), header.formatted("new")))
                    .isEmpty();
            assertThat(client.publish(subjects.formatted("vip"), header.formatted("vip")))
                    .singleElement()
                    .asString()
                    .contains("Permissions Violation");
        }
    }

    @Test
    void shouldAnswerALeafNodeThatLeavesADeniedTopicToItsHub() {
        try (LeafPeer leaf = LeafPeer.join(server, "old", ",\"user\":\"nopub\",\"pass\":\"p\"")) {
            leaf.send("LS+ $MQTT.JSA.old.*\r\nLMSG $MQTT.msgs.orders.vip.x $MQTT.JSA.old.1 0\r\n\r\n");

            Await.until(
                    "the refusal", () -> String.join(" ", leaf.linesUntilPong()).contains("denies this topic"));
        }
    }

    @Test
    void shouldTakeNoRoutedPublishFromALeafNodeOfAnotherJetStream() {
        try (JetStreamWire js = new JetStreamWire(server);
                Door.Visitor leaf = Door.LEAF_NODE.enter(server, "pub")) {
            js.stream("SALES-0", "'subjects':['SALES.0.>'],'subject_transform':{'src':'*.*.>','dest':'>'}");

            leaf.publish("$JS.ROUTED.SALES-0.MSG.S.sales.x", "routed");

            assertThat(js.ask("SALES.0.sales.x", "first").payload()).contains("\"seq\":1}");
        }
    }

    @Test
    void shouldFollowThePartitionsWhileAClientIsConnected() {
        try (JetStreamWire js = new JetStreamWire(server);
                Door.Visitor client = Door.CLIENT.enter(server, "nopub")) {
            Consumer<String> publish = text -> client.publish("LATE.0.orders.vip.x", text);
            assertThat(arrives("a", publish)).isTrue();

            js.stream("LATE-0", "'metadata':{'partition.of':'LATE'}");
            assertThat(arrives("a", publish)).isFalse();

            js.api("STREAM.DELETE.LATE-0", "");
            assertThat(arrives("a", publish)).isTrue();
        }
    }
}
