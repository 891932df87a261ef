package dev.natsbroker.broker.jetstream.takeover.format;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.ApiLevel;
import dev.natsbroker.broker.jetstream.rules.DeadLetterRules;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.json.GoJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class ForeignFormatTest {
    @Test
    void shouldHashAsNatsServerDoesInPiecesOfAnySize() {
        byte[] bytes = new byte[33];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) i;
        }
        HighwayHash hash = new HighwayHash("ORDERS");

        assertThat(Long.reverseBytes(hash.digest())).isEqualTo(0x09cc9df4fa96a66aL);
        for (int split = 0; split <= bytes.length; split++) {
            hash.update(bytes, 0, split).update(bytes, split, bytes.length - split);
            assertThat(Long.reverseBytes(hash.digest())).isEqualTo(0x5a7ed0623c38b9aaL);
        }
    }

    @Test
    void shouldSuspendADeadLetterKeyThatNatsServerHasStored() {
        StreamConfig stream = ForeignStream.configOf(
                GoJson.tree("{\"name\":\"S\",\"metadata\":{\"broker.dead_letter\":\"secret\",\"_nats.level\":\"5\"}}"
                        .getBytes(StandardCharsets.UTF_8)));
        ConsumerConfig consumer =
                ConsumerConfig.builder().ackPolicy(AckPolicy.EXPLICIT).build();

        assertThat(DeadLetterRules.subjectOf(stream, consumer, "c")).isNull();
        assertThat(DeadLetterRules.subjectOf(ApiLevel.stored(stream), consumer, "c"))
                .isEqualTo("secret");
    }

    @Test
    void shouldReadARedeliveryCountBelowTheAckFloor() throws IOException {
        byte[] file = HexFormat.of().parseHex("1602050605060001fdffffffffffffffff0102");

        assertThat(ForeignConsumerState.read(new FieldReader(Path.of("o.dat"), file)))
                .isEqualTo(new ForeignConsumerState(5, 6, 5, 6, List.of(), Map.of(3L, 2L)));
    }

    @Test
    void shouldKeepPendingMessagesWhoseConsumerSequencesDoNotAscend() {
        List<ForeignConsumerState.Unacknowledged> pending = List.of(
                new ForeignConsumerState.Unacknowledged(1, 4, 0),
                new ForeignConsumerState.Unacknowledged(2, 0, 0),
                new ForeignConsumerState.Unacknowledged(3, 4, 0));

        ConsumerState state = new ForeignConsumerState(0, 0, 4, 3, pending, Map.of())
                .convert(ConsumerConfig.builder().build(), 0)
                .toState();

        assertThat(state.pending().pendingCount()).isEqualTo(3);
    }

    /** An unbounded search would hash half a terabyte. */
    @Test
    void shouldGiveUpOnABlockThatLooksLikeLongRecordsEverywhere() {
        ByteBuffer block = Bytes.wrap(new byte[8 << 20]);
        for (int at = 0; at < block.capacity(); at += 32) {
            block.putInt(at, 4 << 20);
        }
        ForeignRecords records = new ForeignRecords(block.array(), new HighwayHash("S-1"));

        assertThat(records.next()).isFalse();
        assertThat(records.trailingBytes()).isEqualTo(block.capacity());
    }
}
