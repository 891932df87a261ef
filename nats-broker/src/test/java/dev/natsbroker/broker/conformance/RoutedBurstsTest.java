package dev.natsbroker.broker.conformance;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Messages of another server that are decoded or written in a shorter way: repeated control lines, and large payloads. */
class RoutedBurstsTest {
    private static final String LARGE = "0123456789".repeat(400);

    @AutoClose
    private final TestServer server =
            TestServer.start("server_name: A", "cluster { name: C1, listen: \"127.0.0.1:-1\" }");

    @AutoClose
    private final RawClient client = server.connect();

    @AutoClose
    private final RoutePeer peer = RoutePeer.join(server, "B");

    @Test
    void shouldDeliverEachMessageOfABurstWithItsOwnPayloadAndSubject() {
        client.send("SUB * 1\r\n").expectSilenceUntilPong();

        peer.send("RMSG $G a 1\r\n1\r\nRMSG $G a 1\r\n2\r\nRMSG $G b 1\r\n3\r\nRMSG $G b 1\r\n4\r\n");

        client.expect("MSG a 1 1\r\n1\r\nMSG a 1 1\r\n2\r\nMSG b 1 1\r\n3\r\nMSG b 1 1\r\n4\r\n")
                .expectSilenceUntilPong();
    }

    @Test
    void shouldServeTheQueueGroupOfEachMessageOfABurst() {
        client.send("SUB a workers 1\r\n").expectSilenceUntilPong();

        peer.send("RMSG $G a | workers 1\r\n1\r\nRMSG $G a | workers 1\r\n2\r\n");

        client.expect("MSG a 1 1\r\n1\r\nMSG a 1 1\r\n2\r\n").expectSilenceUntilPong();
    }

    @Test
    void shouldEndABurstAtAMessageThatIsLongerThanItSays() {
        client.send("SUB a 1\r\n").expectSilenceUntilPong();

        peer.send("RMSG $G a 1\r\n1\r\nRMSG $G a 1\r\n22\r\nRMSG $G a 1\r\n3\r\n");

        client.expect("MSG a 1 1\r\n1\r\n").expectSilenceUntilPong();
    }

    @Test
    void shouldDeliverLargeRequestsForAQueueGroupWithTheirReplySubject() {
        client.send("SUB a workers 1\r\n").expectSilenceUntilPong();

        peer.send(("RMSG $G a + inbox workers 4000\r\n" + LARGE + "\r\n").repeat(2));

        client.expect(("MSG a 1 inbox 4000\r\n" + LARGE + "\r\n").repeat(2)).expectSilenceUntilPong();
    }
}
