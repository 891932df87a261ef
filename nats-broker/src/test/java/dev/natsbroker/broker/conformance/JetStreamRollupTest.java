package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a roll-up removes, as nats-server 2.15.1 answered when it was asked. */
class JetStreamRollupTest extends JetStreamConformance {
    /** Clients publish so unless they are asked to check subjects. */
    private JetStreamWire lenient() {
        return new JetStreamWire(server, "\"headers\":true", "\"no_responders\":true", "\"pedantic\":false");
    }

    /** The stream holds a message on each of {@code hello}, {@code hello.a} (two), {@code hello.b}, {@code hello.b.c}, {@code other.a}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hello.*   | sub | hello hello.* hello.b.c other.a
            *.a       | sub | *.a hello hello.b hello.b.c
            hello.>   | sub | hello hello.> other.a
            >         | sub | >
            hello.a   | sub | hello hello.a hello.b hello.b.c other.a
            hello.x*  | sub | hello hello.a hello.b hello.b.c hello.x* other.a
            x.*       | sub | hello hello.a hello.b hello.b.c other.a x.*
            x.*       | all | x.*
            """)
    void shouldRemoveWhatTheSubjectMatches(String subject, String rollup, String left) {
        // given
        String stream = "R" + Integer.toHexString((subject + rollup).hashCode());
        js.stream(stream, "'allow_rollup_hdrs':true");
        for (String key : new String[] {"hello", "hello.a", "hello.b", "hello.b.c", "other.a", "hello.a"}) {
            js.publish(stream + '.' + key, "x");
        }

        // when
        String answer;
        try (JetStreamWire client = lenient()) {
            answer = client.publish(stream + '.' + subject, "", "Nats-Rollup: " + rollup, "KV-Operation: PURGE");
        }

        // then
        assertThat(answer).contains("\"seq\":7");
        assertThat(js.apiJson("STREAM.INFO." + stream, "{'subjects_filter':'>'}")
                        .path("state")
                        .path("subjects")
                        .propertyNames())
                .containsExactlyInAnyOrder((stream + '.' + left.replace(" ", ' ' + stream + '.')).split(" "));
    }

    @Test
    void shouldRemoveNothingByAWildcardWithoutRollup() {
        // given
        js.stream("RN", "'allow_rollup_hdrs':true");
        js.publish("RN.a", "x");

        // when
        try (JetStreamWire client = lenient()) {
            client.publish("RN.*", "x");
        }

        // then
        assertThat(js.state("RN").path("messages").asInt()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"sub, true, 2", "all, true, 1", "sub, false, 3"})
    void shouldRollUpInAMirrorThatAllowsIt(String rollup, boolean isAllowed, int left) {
        // given
        String origin = "O" + rollup + isAllowed;
        String mirror = "M" + origin;
        js.stream(origin, "'allow_rollup_hdrs':true");
        js.publish(origin + ".a", "");
        js.publish(origin + ".b", "");
        js.stream(mirror, "'subjects':null,'mirror':{'name':'" + origin + "'},'allow_rollup_hdrs':" + isAllowed);
        until("the mirror is current", () -> js.state(mirror).path("last_seq").asInt() == 2);

        // when
        js.publish(origin + ".b", "", "Nats-Rollup: " + rollup);

        // then
        until(
                "the mirror has " + left + " messages up to 3",
                () -> js.state(mirror).path("last_seq").asInt() == 3
                        && js.state(mirror).path("messages").asInt() == left);
    }
}
