package dev.natsbroker.spring.client.pull;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import io.nats.client.Message;
import io.nats.client.impl.NatsMessage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The packs are made by hand, since no client can send one and the server sends no malformed one. */
class PackReaderTest {
    private static final String ACK = "$JS.ACK.S.c.0.7.3.99.5";

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final PackReader reader = new PackReader(nats.client());

    private static byte[] content() {
        ByteBuffer pack = ByteBuffer.allocate(62).put((byte) 1).putInt(1).putInt(40);
        pack.putLong(7).putLong(3).putLong(99).putLong(5).putInt(2);
        return pack.putInt(3)
                .putInt(0)
                .putInt(2)
                .put("a.bhi".getBytes(US_ASCII))
                .array();
    }

    private static Message pack(String ackSubject, byte[] content) {
        return new NatsMessage("inbox", ackSubject, content) {
            @Override
            public boolean isJetStream() {
                return true;
            }

            @Override
            public String getSID() {
                return "1";
            }
        };
    }

    @ParameterizedTest
    @CsvSource({
        "$JS.ACK.S.c.0.7.3.99.5, $JS.ACK.S.c.2.7.3.99.5",
        "$JS.ACK.0.0.0.7.3.99.5, $JS.ACK.0.0.2.7.3.99.5",
        "$JS.ACK._.hash.0.c.0.7.3.99.5, $JS.ACK._.hash.0.c.2.7.3.99.5",
        "$JS.ACK.hub.hash.S.c.0.7.3.99.5.more, $JS.ACK.hub.hash.S.c.2.7.3.99.5.more"
    })
    void shouldReadEachFormOfAnAckSubject(String ofPack, String ofMessage) {
        Message pack = pack(ofPack, content());

        Message message = reader.read(pack).messages().get(0);

        assertThat(PackReader.isPack(pack)).isTrue();
        assertThat(PackReader.isPack(message)).isFalse();
        assertThat(message.getReplyTo()).isEqualTo(ofMessage);
        assertThat(message.getSubject()).isEqualTo("a.b");
        assertThat(message.getData()).asString(US_ASCII).isEqualTo("hi");
    }

    interface DeliveryWithAnotherAck {
        void termWithReason(String reason);
    }

    @Test
    void shouldNoticeAWayToAcknowledgeThatAPackedMessageLacks() {
        assertThatThrownBy(() -> PackCheck.requireOverridesOf(DeliveryWithAnotherAck.class))
                .hasMessageContaining("termWithReason");
    }

    @Test
    void shouldRefuseAPackOfAnyOtherLength() {
        for (int length = 0; length < 2 * content().length; length++) {
            Message pack = pack(ACK, Arrays.copyOf(content(), length));
            if (length != content().length) {
                assertThatIllegalArgumentException().isThrownBy(() -> reader.read(pack));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 2, version is 2", "1, 127, cannot hold", "5, -1, negative", "45, -1, sizes", "53, 127, sizes"})
    void shouldSayWhatIsWrongWithAPack(int position, byte value, String problem) {
        byte[] content = content();
        content[position] = value;

        assertThatIllegalArgumentException()
                .isThrownBy(() -> reader.read(pack(ACK, content)))
                .withMessageContaining(problem);
    }
}
