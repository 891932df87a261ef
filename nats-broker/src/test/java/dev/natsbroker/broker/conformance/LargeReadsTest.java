package dev.natsbroker.broker.conformance;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A publisher that fills the socket is read in growing pieces, which cut its messages anywhere. */
class LargeReadsTest {
    @AutoClose
    private final TestServer server = TestServer.start("");

    @ParameterizedTest
    @ValueSource(ints = {1, 6})
    void shouldDeliverABurstWholeAndInOrder(int receivers) {
        List<RawClient> subscribers = IntStream.range(0, receivers)
                .mapToObj(i -> server.connect().send("SUB burst 1\r\n").expectSilenceUntilPong())
                .toList();
        List<String> payloads =
                IntStream.range(0, 1_500).mapToObj(i -> (i + ",").repeat(i)).toList();

        try (RawClient publisher = server.connect()) {
            publisher.send(payloads.stream()
                    .map(payload -> "PUB burst " + sized(payload))
                    .collect(Collectors.joining()));

            for (RawClient subscriber : subscribers) {
                payloads.forEach(payload -> subscriber.expect("MSG burst 1 " + sized(payload)));
                subscriber.expectSilenceUntilPong();
            }
        } finally {
            subscribers.forEach(RawClient::close);
        }
    }

    private static String sized(String payload) {
        return payload.length() + "\r\n" + payload + "\r\n";
    }
}
