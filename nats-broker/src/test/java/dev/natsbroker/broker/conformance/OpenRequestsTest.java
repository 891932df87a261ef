package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Responses find their requesters in other accounts, however many wait. */
class OpenRequestsTest {
    @AutoClose
    private final TestServer server = TestServer.start("""
        accounts {
          A { users: [{ user: a, password: p }], exports: [{ service: help, response_threshold: "30s" }] }
          B { users: [{ user: b, password: p }], imports: [{ service: { account: A, subject: help } }] }
        }
        """);

    @AutoClose
    private final TraceClient service = new TraceClient(server, "a", "help");

    @AutoClose
    private final TraceClient requester = new TraceClient(server, "b", "in.*");

    /** Sends requests, and returns a response to each. */
    private String ask(int count) {
        requester.send(IntStream.range(0, count)
                .mapToObj(i -> "PUB help in." + i + " 0\r\n\r\n")
                .collect(Collectors.joining()));
        return service.received().stream()
                .filter(line -> line.startsWith("HMSG"))
                .map(line -> "PUB " + line.split(" ", -1)[3] + " 0\r\n\r\n")
                .collect(Collectors.joining());
    }

    private void expectResponses(int count) {
        assertThat(requester.received().stream().filter(line -> !line.isEmpty()).toList())
                .isEqualTo(IntStream.range(0, count)
                        .mapToObj(i -> "MSG in." + i + " 0 0")
                        .toList());
    }

    @Test
    void shouldAnswerEachOfManyRequestsOnce() {
        for (int round = 0; round < 2; round++) {
            service.send(ask(2000).repeat(2));

            expectResponses(2000);
        }
    }

    @Test
    void shouldDropResponsesThatComeLate() {
        Assumptions.assumeTrue(server.hasManualClock());
        String late = ask(2000);

        server.advance(Duration.ofSeconds(31));
        service.send(late);
        service.send(ask(100));

        expectResponses(100);
    }
}
