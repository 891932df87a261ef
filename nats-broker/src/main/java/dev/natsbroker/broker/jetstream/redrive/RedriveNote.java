package dev.natsbroker.broker.jetstream.redrive;

import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.jetstream.store.MetadataStore;
import dev.natsbroker.broker.jetstream.stream.core.StreamNote;
import dev.natsbroker.broker.json.OmitEmpty;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a stream stores of its redrives, as JSON in its {@link StreamNote}: it is replicated and moved with the stream. Owned by the lane.
 */
final class RedriveNote {
    /**
     * How far a redrive has come.
     *
     * @param state as in its status
     * @param selection what it was asked for
     * @param next no dead letter before this sequence is offered again
     * @param ahead nor are these later ones, whose consumers did not have to wait
     * @param redriven as in its status
     * @param repeated as in its status
     * @param skipped as in its status
     * @param remaining as in its status
     * @param lastSkip why it has last skipped a dead letter; empty if it has not
     */
    record Progress(
            String state,
            RedriveSelection selection,
            long next,
            List<Long> ahead,
            long redriven,
            @OmitEmpty long repeated,
            long skipped,
            long remaining,
            String lastSkip) {}

    /** The sequences among which dead letters may wait for their removal. */
    record Range(long from, long to) {}

    private record Content(
            @Nullable Progress redrive, @Nullable Range unacknowledged) {}

    private final MetadataStore store;
    private Content content;

    RedriveNote(MetadataStore store) {
        this.store = store;
        String text = StreamNote.of(store).deadLetters();
        this.content = text.isEmpty()
                ? new Content(null, null)
                : Codec.decode(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), Content.class);
    }

    @Nullable
    Progress progress() {
        return content.redrive;
    }

    @Nullable
    Range unacknowledged() {
        return content.unacknowledged;
    }

    void progress(Progress progress) {
        save(new Content(progress, content.unacknowledged));
    }

    void unacknowledged(@Nullable Range range) {
        save(new Content(content.redrive, range));
    }

    private void save(Content changed) {
        if (!changed.equals(content)) {
            StreamNote.of(store)
                    .withDeadLetters(new String(Codec.encode(changed), StandardCharsets.UTF_8))
                    .saveIn(store);
            content = changed;
        }
    }
}
