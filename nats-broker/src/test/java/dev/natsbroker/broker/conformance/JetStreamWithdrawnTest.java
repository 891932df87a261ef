package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The streams of an account that loses JetStream stop, and go on when it gets it back. */
@Tag("full")
class JetStreamWithdrawnTest {
    private static final String STORAGE =
            OperatedServer.limits("'disk_storage':-1,'mem_storage':-1,'streams':-1,'consumer':-1");

    private final NKey account = Tokens.key(NKey.Type.ACCOUNT);
    private final NKey feeder = Tokens.key(NKey.Type.ACCOUNT);
    private OperatedServer operated;

    @TempDir
    private Path folder;

    @BeforeEach
    void start() {
        operated = new OperatedServer(
                OperatedServer.full(folder.resolve("jwt")) + "\njetstream { store_dir: '" + folder + "' }");
    }

    @AfterEach
    void stop() {
        operated.close();
    }

    private JetStreamWire connect(NKey key) {
        return new JetStreamWire(
                operated.server(),
                "\"jwt\":\"" + Tokens.user(key, USER, "", "'bearer_token':true") + '"',
                "\"headers\":true",
                "\"no_responders\":true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void shouldStopAndKeepMessagesAndConsumers(String storage) {
        assumeFalse(TestServer.isReference() && storage.equals("memory"), "nats-server discards streams in memory");
        operated.push(account, STORAGE);
        try (JetStreamWire js = connect(account)) {
            js.stream("S", "'storage':'" + storage + "'");
            js.consumer("S", "C", "");
            js.publish("S.a", "one");
            js.publish("S.a", "two");
            js.ack(js.fetch("S", "C"), "+ACK");

            for (int next = 3; next <= 4; next++) {
                operated.push(account, "");

                assertThat(js.ask("S.a", "lost").status()).isEqualTo("503");
                assertThat(js.api("INFO", "")).contains("10039");
                assertThat(js.stored("S", 1).payload()).doesNotContain("one");

                operated.push(account, STORAGE);

                assertThat(js.publish("S.a", "more")).contains("\"seq\":" + next);
                JetStreamWire.Message fetched = js.fetch("S", "C");
                assertThat(fetched.sequence()).isEqualTo(String.valueOf(next - 1));
                js.ack(fetched, "+ACK");
                assertThat(js.apiJson("INFO", "").path("consumers").asInt()).isEqualTo(1);
            }
            assertThat(js.stored("S", 1).payload()).isEqualTo("one");
        }
    }

    @Test
    void shouldHoldBackSchedulesAndLetCopiesGoOn() {
        assumeFalse(TestServer.isReference(), "needs a clock that the test moves");
        operated.push(account, STORAGE);
        try (JetStreamWire js = connect(account)) {
            js.stream("S", "'storage':'file','allow_msg_schedules':true,'republish':{'src':'S.due','dest':'seen'}");
            js.stream("MIRROR", "'subjects':null,'mirror':{'name':'S','filter_subject':'S.due'}");
            js.stream("SOURCED", "'sources':[{'name':'S','filter_subject':'S.due'}]");
            js.publish("S.plan", "x", "Nats-Schedule: @at 2026-01-01T00:00:10Z", "Nats-Schedule-Target: S.due");
            int seen = js.listen("seen");

            operated.push(account, "");
            operated.server().advance(Duration.ofSeconds(20));
            operated.push(account, "'tags':['again']");
            js.expectNothing(seen);

            operated.push(account, STORAGE);
            Await.until("the scheduled message in both copies", () -> {
                operated.server().advance(Duration.ofMillis(100));
                return js.state("MIRROR").path("messages").asInt() == 1
                        && js.state("SOURCED").path("messages").asInt() == 1;
            });
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStopWhenTheAccountIsDeletedOrExpires(boolean isDeleted) {
        assumeFalse(TestServer.isReference(), "nats-server keeps the streams of an expired account running");
        String claims = STORAGE + ",'exports':[{'subject':'S.a','type':'service'}]";
        assertThat(operated.offer(Tokens.account(OPERATOR, account, "'exp':" + (operated.now() + 10), claims)))
                .isTrue();
        operated.push(feeder, "'imports':[{'subject':'S.a','type':'service','account':'" + account.publicKey() + "'}]");
        try (JetStreamWire owner = connect(account);
                JetStreamWire js = connect(feeder)) {
            owner.stream("S", "'storage':'file'");
            assertThat(js.publish("S.a", "one")).contains("\"seq\":1");

            if (isDeleted) {
                assertThat(operated.delete(OPERATOR, OPERATOR, account.publicKey())
                                .has("data"))
                        .isTrue();
            } else {
                operated.server().advance(Duration.ofSeconds(11));
            }
            Await.until(
                    "no account with JetStream",
                    () -> operated.system()
                                    .ask("$SYS.REQ.SERVER.PING.JSZ", "")
                                    .json()
                                    .at("/data/accounts")
                                    .asInt(0)
                            == 0);
            operated.push(Tokens.key(NKey.Type.ACCOUNT), ""); // in turn after the change that stops the streams

            assertThat(js.ask("S.a", "lost").status()).isEqualTo("503");
            String signedLater = Tokens.account(OPERATOR, account, "'iat':" + (Tokens.SIGNED + 1), claims);
            assertThat(operated.offer(signedLater)).isTrue();
            assertThat(js.publish("S.a", "two")).contains("\"seq\":2");
        }
    }

    @Test
    void shouldKeepStoppedStreamsOverARestart() {
        operated.push(account, STORAGE);
        try (JetStreamWire js = connect(account)) {
            js.stream("S", "'storage':'file'");
            js.publish("S.a", "one");
        }
        operated.push(account, "");

        stop();
        start();
        operated.push(account, STORAGE);

        try (JetStreamWire js = connect(account)) {
            assertThat(js.publish("S.a", "two")).contains("\"seq\":2");
        }
    }
}
