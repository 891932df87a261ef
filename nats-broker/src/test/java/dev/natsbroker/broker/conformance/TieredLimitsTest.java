package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Accounts whose limits depend on the replicas of a stream, as clients of a lone nats-server 2.15.1 see them. */
class TieredLimitsTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey TIERED = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey REPLICATED = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);

    @TempDir
    private Path folder;

    private TestServer server;

    @BeforeEach
    void start() {
        server = TestServer.start(
                "operator: " + Tokens.operator(OPERATOR, ""),
                "system_account: " + SYSTEM.publicKey(),
                "jetstream { store_dir: '" + folder + "' }",
                "resolver: MEMORY",
                "resolver_preload {",
                SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR, SYSTEM, "", ""),
                TIERED.publicKey() + ": " + Tokens.account(OPERATOR, TIERED, "", limits(tier("R1", 2), tier("R3", 9))),
                REPLICATED.publicKey() + ": " + Tokens.account(OPERATOR, REPLICATED, "", limits(tier("R3", 9))),
                "}");
    }

    private static String limits(String... tiers) {
        return "'limits':{'subs':-1,'data':-1,'payload':-1,'imports':-1,'exports':-1,'wildcards':true,'conn':-1,'leaf':-1,"
                + "'tiered_limits':{" + String.join(",", tiers) + "}}";
    }

    private static String tier(String name, int streams) {
        return "'" + name + "':{'mem_storage':1000000,'disk_storage':2000000,'streams':" + streams
                + ",'consumer':3,'max_ack_pending':50,'mem_max_stream_bytes':500000}";
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private JetStreamWire connect(NKey account) {
        return new JetStreamWire(
                server,
                "\"jwt\":\"" + Tokens.user(account, USER, "", "'bearer_token':true") + "\"",
                "\"headers\":true",
                "\"no_responders\":true");
    }

    private static int errorOf(JetStreamWire js, String name, String fields) {
        return js.apiJson("STREAM.CREATE." + name, "{'name':'" + name + "','storage':'memory'" + fields + "}")
                .path("error")
                .path("err_code")
                .asInt(0);
    }

    @Test
    void shouldKeepToTheLimitsOfStreamsWithOneReplica() {
        JetStreamWire js = connect(TIERED);

        assertThat(errorOf(js, "big", ",'max_bytes':600000")).isEqualTo(10122);
        assertThat(errorOf(js, "first", ",'max_bytes':1000")).isZero();
        assertThat(errorOf(js, "second", "")).isZero();
        assertThat(errorOf(js, "third", "")).isEqualTo(10027);
        js.close();
    }

    @Test
    void shouldTellTheLimitsOfEachTier() {
        JetStreamWire js = connect(TIERED);
        assertThat(errorOf(js, "first", ",'max_bytes':1000")).isZero();

        JsonNode info = js.apiJson("INFO", "");

        assertThat(info.path("streams").asInt()).isOne();
        assertThat(info.path("limits").path("max_streams").asInt()).isZero();
        String limits =
                "\"limits\":{\"max_memory\":1000000,\"max_storage\":2000000,\"max_streams\":%d,\"max_consumers\":3,"
                        + "\"max_ack_pending\":50,\"memory_max_stream_bytes\":500000,\"storage_max_stream_bytes\":-1,"
                        + "\"max_bytes_required\":false}}";
        assertThat(info.path("tiers"))
                .hasToString("{\"R1\":{\"memory\":0,\"storage\":0,\"reserved_memory\":1000,\"reserved_storage\":0,"
                        + "\"streams\":1,\"consumers\":0," + limits.formatted(2)
                        + ",\"R3\":{\"memory\":0,\"storage\":0,\"reserved_memory\":0,\"reserved_storage\":0,"
                        + "\"streams\":0,\"consumers\":0," + limits.formatted(9) + "}");
        js.close();
    }

    @Test
    void shouldStoreNothingWhileTheTierOfAStreamIsTakenAway() {
        try (JetStreamWire js = connect(TIERED)) {
            assertThat(errorOf(js, "s", "")).isZero();

            update(limits(tier("R3", 9)));

            assertThat(js.ask("s", "x").json().at("/error/err_code").asInt(0)).isEqualTo(10120);
            JsonNode lost = js.apiJson("INFO", "").at("/tiers/R1");
            assertThat(lost.path("streams").asInt(0)).isOne();
            assertThat(lost.at("/limits/max_memory").asInt(-1)).isZero();

            update(limits(tier("R1", 2)));

            assertThat(js.ask("s", "x").json().path("seq").asInt(0)).isOne();
        }
    }

    private void update(String limits) {
        try (JetStreamWire system = connect(SYSTEM)) {
            String subject = "$SYS.REQ.ACCOUNT." + TIERED.publicKey() + ".CLAIMS.UPDATE";
            JsonNode answer = system.ask(subject, Tokens.account(OPERATOR, TIERED, "", limits))
                    .json();
            assertThat(answer.has("data")).as("%s", answer).isTrue();
        }
    }

    @Test
    void shouldRejectStreamsWithoutATier() {
        JetStreamWire js = connect(REPLICATED);

        assertThat(errorOf(js, "first", "")).isEqualTo(10120);
        js.close();
    }

    @Test
    void shouldCheckTheStorageOfTheTierBeforeTheSizeOfAStream() {
        try (JetStreamWire js = connect(TIERED)) {
            assertThat(errorOf(js, "huge", ",'max_bytes':1000001")).isEqualTo(10028);
        }
    }
}
