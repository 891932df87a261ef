package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits of a stream apply to what an atomic batch leaves. */
class JetStreamBatchLimitsTest extends JetStreamConformance {
    private static final String DIFFERS = "nats-server applies the limits after each message";

    private int batchSequence;

    private void stage(String subject, String payload, String... headers) {
        assertThat(js.publish(subject, payload, withBatch(subject, headers))).isEmpty();
    }

    private void commit(String subject, String payload, String... headers) {
        List<String> all = new ArrayList<>(List.of(headers));
        all.add("Nats-Batch-Commit: 1");
        assertThat(js.publish(subject, payload, withBatch(subject, all.toArray(String[]::new))))
                .doesNotContain("error");
        batchSequence = 0;
    }

    private String[] withBatch(String subject, String... headers) {
        List<String> all = new ArrayList<>(List.of(headers));
        all.add("Nats-Batch-Id: " + subject.substring(0, subject.indexOf('.')));
        all.add("Nats-Batch-Sequence: " + ++batchSequence);
        return all.toArray(String[]::new);
    }

    private List<String> keysOf(String stream) {
        return js
                .apiJson("STREAM.INFO." + stream, "{'subjects_filter':'>'}")
                .at("/state/subjects")
                .propertyNames()
                .stream()
                .map(subject -> subject.substring(stream.length() + 1))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "file"})
    void shouldKeepOtherKeysWhenABatchOverwritesSome(String storage) {
        js.stream(storage, "'storage':'" + storage + "','allow_atomic':true,'max_msgs':4,'max_msgs_per_subject':1");
        List.of("a", "b", "c", "d").forEach(key -> js.publish(storage + '.' + key, "old"));

        stage(storage + ".c", "new");
        commit(storage + ".d", "new");

        assertThat(keysOf(storage)).containsExactlyInAnyOrder("a", "b", "c", "d");
    }

    @Test
    void shouldEvictForAllThatABatchAddsBeforeItIsAcknowledged() {
        js.stream("ADD", "'allow_atomic':true,'max_msgs':2");
        for (int key = 1; key < 200; key++) {
            stage("ADD." + key, "");
        }

        commit("ADD.200", "");

        assertThat(keysOf("ADD")).containsExactlyInAnyOrder("199", "200");
    }

    @Test
    @DisabledIfSystemProperty(named = TestServer.REFERENCE, matches = "true", disabledReason = DIFFERS)
    void shouldNotEvictForBytesThatALaterMessageFrees() {
        js.stream("BYTES", "'allow_atomic':true,'max_bytes':1500,'max_msgs_per_subject':1");
        js.publish("BYTES.other", "");
        js.publish("BYTES.from", "x".repeat(1_000));

        stage("BYTES.to", "x".repeat(1_000));
        commit("BYTES.from", "");

        assertThat(keysOf("BYTES")).containsExactlyInAnyOrder("other", "from", "to");
    }

    /** The larger roll-up takes several turns of the lane. */
    @ParameterizedTest
    @ValueSource(ints = {2, 5_000})
    @DisabledIfSystemProperty(named = TestServer.REFERENCE, matches = "true", disabledReason = DIFFERS)
    void shouldNotEvictForMessagesThatARollupFrees(int history) {
        String stream = "ROLLUP" + history;
        js.stream(stream, "'allow_atomic':true,'allow_rollup_hdrs':true,'max_msgs':" + (history + 1));
        js.publish(stream + ".other", "");
        for (int i = 1; i < history; i++) {
            js.post(stream + ".history", "");
        }
        js.publish(stream + ".history", "");

        stage(stream + ".new", "");
        commit(stream + ".history", "", "Nats-Rollup: sub");

        assertThat(keysOf(stream)).containsExactlyInAnyOrder("other", "new", "history");
    }
}
