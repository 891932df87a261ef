package dev.natsbroker.spring.client.producer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.wire.Stamp;
import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The server may have routed an attempt to its new partition, where only its id reveals the repeat. */
class MovedPublishesTest extends QueueFixture implements MovedPublishes.Port {
    private static final Partitioning DECLARED = new Partitioning("a", 1, null, List.of("o.>"));
    private static final Partitioning DIVIDED =
            DECLARED.with(1, DECLARED.history().plus(0));

    private final MovedPublishes moved = new MovedPublishes(this, queue, DIVIDED);
    private final Queue<Stamp> probes = new ArrayDeque<>();
    private final List<String> sentIds = new ArrayList<>();

    @BeforeEach
    void publishWithoutAnswer() {
        meet(true, "a"); // in a session, the producer adds no id by itself
        sentIds.clear();
        publish("o.placed");
        moveTo(DIVIDED);
    }

    @Test
    void shouldKeepTheAddedIdThroughEachChangeThoughTheParentLacksTheMessage() {
        moveTo(DIVIDED.with(2, DIVIDED.history().plus(1)));

        assertThat(sentIds).hasSize(3).doesNotContainNull().containsOnly(sentIds.get(0));
    }

    @Test
    void shouldNotReportItsOwnRepeatAsADuplicate() {
        answer(lastSent.get(1), ack("a", 2, ",\"ordered\":true,\"duplicate\":true"));

        assertThat(succeeded.get(1).isDuplicate()).isFalse();
    }

    private void moveTo(Partitioning stream) {
        byte[] notStored = error(400, ErrorCodes.WRONG_LAST_MESSAGE_ID).getBytes(UTF_8);
        moved.moveTo(stream, now);
        while (!probes.isEmpty()) {
            moved.answered(probes.remove(), Reply.of(new NatsMessage("inbox", null, notStored)), now);
        }
    }

    @Override
    public void probe(String subject, Stamp stamp, Headers headers) {
        probes.add(stamp);
    }

    @Override
    public void send(PendingPublish publish, Stamp stamp) {
        sentIds.add(publish.message().hasId() ? publish.message().id() : publish.addedId());
        super.send(publish, stamp);
    }
}
