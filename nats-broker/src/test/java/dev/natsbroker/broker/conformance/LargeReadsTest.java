package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A publisher that fills the socket is read in growing pieces, which cut its messages anywhere. */
@Tag("full")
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

    @Test
    void shouldDeliverALargePayloadToEachOfManySubscriptionsOfOneClient() {
        String payload = "0123456789".repeat(210);
        int subscriptions = 1_200;
        try (RawClient subscriber = server.connect();
                RawClient publisher = server.connect()) {
            IntStream.range(0, subscriptions).forEach(sid -> subscriber.send("SUB wide " + sid + "\r\n"));
            subscriber.expectSilenceUntilPong();

            publisher.send("PUB wide " + sized(payload));

            Set<String> heads = new HashSet<>();
            for (int i = 0; i < subscriptions; i++) {
                heads.add(subscriber.readLine());
                subscriber.expect(payload + "\r\n");
            }
            assertThat(heads).hasSize(subscriptions).allMatch(head -> head.matches("MSG wide \\d+ 2100\\s*"));
        }
    }

    @Test
    void shouldLeaveOutTheHeadersOfALargeMessageForAClientWithoutThem() {
        String payload = "0123456789".repeat(500);
        try (RawClient subscriber = server.connect("\"headers\":false");
                RawClient publisher = server.connect("\"headers\":true")) {
            subscriber.send("SUB plain 1\r\n").expectSilenceUntilPong();

            publisher.send("HPUB plain 17 5017\r\nNATS/1.0\r\nA:B\r\n\r\n" + payload + "\r\n");

            subscriber.expect("MSG plain 1 " + sized(payload)).expectSilenceUntilPong();
        }
    }

    private static String sized(String payload) {
        return payload.length() + "\r\n" + payload + "\r\n";
    }
}
