package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.consumer.Consumer;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.rules.Extensions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Releases before 0.3.0 have stored {@code broker.dead_letter} like any other metadata, for whoever asked. */
class UncheckedDeadLetterKeyTest {
    private static final Map<String, String> KEY = Map.of(Extensions.DEAD_LETTER, "secret.{consumer}");
    private static final String METADATA = ",'metadata':{'broker.dead_letter':'secret.{consumer}'}";

    /** The simulated client has permissions only if its request mentions the key. */
    private static final String PERMITTED = ",'description':'broker.dead_letter'";

    private final CrashingServer server = new CrashingServer(1, false);

    UncheckedDeadLetterKeyTest() throws IOException {
        server.insist("$JS.API.STREAM.CREATE.secret", "{'name':'secret','subjects':['secret.>']}");
        server.insist("$JS.API.STREAM.CREATE.s", "{'name':'s'}");
    }

    @AfterEach
    void stop() {
        server.stop();
    }

    @Test
    void shouldSuspendTheKeyOfAConsumerUntilItIsUpdated() {
        consumer("d", "");
        server.restartAfter("s", stream -> {
            Consumer consumer = stream.require("d").consumer();
            ConsumerConfig config = consumer.config().toBuilder()
                    .metadata(Map.of(
                            Extensions.DEAD_LETTER,
                            "secret.d",
                            Extensions
                                    .MAX_ACK_PENDING_PER_SUBJECT, // extends the state, which must not count as a check
                            "[{\"max_ack_pending\":1}]"))
                    .build();
            consumer.store().update(new ConsumerDefinition("d", consumer.created(), config).toBytes());
        });

        assertThat(lettersAfterFailure("d")).isZero();
        server.restartAfter("s", stream -> {});
        assertThat(lettersAfterFailure("d")).isZero();
        assertThat(server.insist("$JS.API.CONSUMER.INFO.s.d", "").toString())
                .contains("without checking permissions; update the consumer")
                .doesNotContain("in_force.dead_letter");

        consumer("d", METADATA);
        assertThat(lettersAfterFailure("d")).isOne();
    }

    @Test
    void shouldSuspendTheDefaultOfAStreamUntilItIsUpdated() {
        consumer("c", "");
        storeDefaultUnchecked();

        assertThat(lettersAfterFailure("c")).isZero();
        assertThat(List.of(consumer("c", ""), consumer("d", "")))
                .allSatisfy(
                        response -> assertThat(response).contains("needs the permission to publish to \\\"secret.*"));

        server.insist("$JS.API.STREAM.UPDATE.s", "{'name':'s'" + METADATA + "}");
        assertThat(lettersAfterFailure("c")).isOne();
        assertThat(consumer("d", "")).contains("in_force");
    }

    @Test
    void shouldTrustADefaultOnceAPermittedClientHasUsedIt() {
        storeDefaultUnchecked();

        consumer("c", PERMITTED);
        server.restartAfter("s", stream -> {});

        assertThat(consumer("d", "")).contains("in_force");
        assertThat(lettersAfterFailure("c")).isOne();
    }

    private void storeDefaultUnchecked() {
        server.restartAfter(
                "s",
                consumers -> server.account()
                        .context()
                        .stores()
                        .saveConfig(
                                consumers.stream(),
                                consumers.stream().config().toBuilder()
                                        .metadata(KEY)
                                        .build()));
    }

    private String consumer(String name, String more) {
        return server.insist(
                        "$JS.API.CONSUMER.CREATE.s." + name,
                        "{'stream_name':'s','config':{'durable_name':'" + name + "','ack_policy':'explicit'" + more
                                + "}}",
                        any -> true)
                .payload();
    }

    private int lettersAfterFailure(String consumer) {
        server.insist("s", "job");
        String ack = server.insist("$JS.API.CONSUMER.MSG.NEXT.s." + consumer, "1", any -> true)
                .reply();
        server.insist(ack, "+TERM", any -> true);
        return server.insist("$JS.API.STREAM.INFO.secret", "")
                .at("/state/messages")
                .asInt();
    }
}
