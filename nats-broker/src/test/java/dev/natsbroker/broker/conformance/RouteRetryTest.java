package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A server whose password is refused tries again at the usual pace. */
class RouteRetryTest {
    @Test
    void shouldNotDialAgainAtOnce() {
        assumeFalse(TestServer.isReference());
        try (ScriptedHub other = new ScriptedHub();
                TestServer server =
                        TestServer.start("cluster { name: C1, listen: \"127.0.0.1:-1\", routes: [\"nats://r:wrong@"
                                + other.address() + "\"] }")) {
            try (RawClient route = other.accept()) {
                route.send(
                        "INFO {\"server_id\":\"NB\",\"server_name\":\"B\",\"cluster\":\"C1\",\"route_pool_size\":3}\r\n"
                                + "-ERR 'Authorization Violation'\r\n");
                route.drainUntilClosed();
            }
            server.advance(Duration.ZERO);

            // The clock stands still, so only the rest of the pool and the route of the system account may come.
            assertThat(IntStream.range(0, 10)
                            .filter(attempt -> other.wasDialed())
                            .count())
                    .isLessThanOrEqualTo(3);
        }
    }
}
