package dev.natsbroker.spring.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.websocket.RegistryReport.Type;
import dev.natsbroker.spring.websocket.StompSubjects.Kind;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Instances of two releases run side by side during a deployment, and what they send takes its names from Java. */
class ReleasedMessagesTest {

    private static final String ADVICE = "if you renamed a component or constant, put @JsonProperty(\"old\") on it";

    @Test
    void shouldKeepTheNamesOfAnEnvelope() {
        Envelope.Head head =
                new Envelope.Head("/topic/a", "s1", "text/plain", Map.of("n", List.of("v")), Map.of("h", 1));

        assertWrittenAs(head, """
                {"destination":"/topic/a","session":"s1","contentType":"text/plain",
                 "nativeHeaders":{"n":["v"]},"headers":{"h":1}}""");
    }

    @Test
    void shouldKeepTheNamesOfAReport() {
        SessionState session = new SessionState(new SessionKey("ann", "s1"), Map.of("sub-0", "/topic/a"));
        RegistryReport report = new RegistryReport(
                Type.CHANGES, 1L << 40, List.of(session), List.of(new SessionKey("bob", "s2")), "i1");

        assertWrittenAs(report, """
                {"type":"CHANGES","version":1099511627776,
                 "sessions":[{"key":{"user":"ann","id":"s1"},"subscriptions":{"sub-0":"/topic/a"}}],
                 "ended":[{"user":"bob","id":"s2"}],"asked":"i1"}""");
    }

    @Test
    void shouldKeepTheTypesOfReports() {
        assertWrittenAs(List.of(Type.SNAPSHOT, Type.CHANGES, Type.HEARTBEAT, Type.REQUEST, Type.LEAVE), """
                ["SNAPSHOT","CHANGES","HEARTBEAT","REQUEST","LEAVE"]""");
    }

    @Test
    void shouldKeepTheKindsOfSubjects() {
        StompSubjects subjects = StompSubjects.below("app", null);

        assertThat(List.of(subjects.of(Kind.BROKER, "/a"), subjects.of(Kind.USER, "/a"), subjects.registry()))
                .as("the name of a Kind is a token of its subjects, so it must stay")
                .containsExactly("app.BROKER.a", "app.USER.a", "app.REGISTRY.report");
    }

    @Test
    void shouldKeepTheOrderOfTheFieldsOfAPart() {
        Part part = Part.of(new Headers().put("Stomp-Part", "i1 7 100 300"));

        assertThat(List.<Object>of(part.instance(), part.sequence(), part.offset(), part.size()))
                .containsExactly("i1", 7L, 100, 300);
        assertThat(part.toHeaders().getFirst("Stomp-Part")).isEqualTo("i1 7 100 300");
    }

    private static void assertWrittenAs(Object value, String released) {
        JsonMapper mapper = JsonMapper.shared();
        assertThat(mapper.readTree(mapper.writeValueAsString(value))).as(ADVICE).isEqualTo(mapper.readTree(released));
    }
}
