package dev.natsbroker.broker.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Messages that arrive in several reads, on connections that share a decoder. */
class LargeOperationsTest {
    private static final int SIZE = 200_000;

    private final ClientDecoder decoder = new ClientDecoder();

    private final class Connection {
        final DecoderState state = new DecoderState();
        final RecordedClient client = new RecordedClient();

        Connection send(byte[] operation, int from, int to) {
            decoder.decode(client, state, operation, from, to);
            return this;
        }

        Connection sendInHalves(byte[] operation) {
            return send(operation, 0, operation.length / 2).send(operation, operation.length / 2, operation.length);
        }
    }

    private static byte[] publish(String letter, int size) {
        return ("PUB a " + size + "\r\n" + letter.repeat(size) + "\r\n").getBytes(ISO_8859_1);
    }

    private static List<String> callsOfOneRead(byte[] operation) {
        RecordedClient client = new RecordedClient();
        new ClientDecoder().decode(client, new DecoderState(), operation, 0, operation.length);
        return client.calls();
    }

    @Test
    void shouldAssembleTheNextMessageInTheArrayOfTheLast() {
        byte[] operation = publish("x", SIZE);
        Connection connection = new Connection().sendInHalves(operation).send(operation, 0, SIZE / 2);
        byte[] last = connection.state.bytes();
        connection.send(operation, SIZE / 2, operation.length);

        connection.send(operation, 0, 100).send(operation, 100, SIZE / 2);

        assertThat(connection.state.bytes() == last).isTrue();
    }

    @Test
    void shouldKeepTheMessagesOfConnectionsThatTakeTurnsApart() {
        new Connection().sendInHalves(publish("x", SIZE));
        byte[] shorter = publish("y", SIZE - 10_000);
        byte[] longer = publish("z", SIZE + 10_000);

        Connection slow = new Connection().send(shorter, 0, SIZE / 2);
        Connection quick = new Connection().sendInHalves(longer);
        Connection next = new Connection().sendInHalves(shorter);
        slow.send(shorter, SIZE / 2, shorter.length);

        assertThat(slow.client.calls()).isEqualTo(callsOfOneRead(shorter));
        assertThat(quick.client.calls()).isEqualTo(callsOfOneRead(longer));
        assertThat(next.client.calls()).isEqualTo(callsOfOneRead(shorter));
    }

    @Test
    void shouldHoldLittleForAConnectionThatOnlyAnnouncesASize() {
        byte[] operation = publish("x", SIZE);
        new Connection().sendInHalves(operation);

        Connection announcing = new Connection().send(operation, 0, 100);

        assertThat(announcing.state.heapBytes()).isLessThan(1_000);
    }
}
