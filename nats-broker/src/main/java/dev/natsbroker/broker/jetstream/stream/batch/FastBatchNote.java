package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamNote;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Persists the open fast batches of a replicated stream in the {@linkplain StreamNote note} of its store, for the next leader. The note is
 * committed with the messages that it describes. Owned by the lane.
 */
final class FastBatchNote {
    /** Every commit carries all batches. Above this number they are recorded only when the stream stops, and end if the leader fails. */
    private static final int ALWAYS_NOTED_MAX = 32;

    private final StreamContext context;
    private final StreamStore store;
    private final Collection<FastBatch> open;
    private final Runnable saving = this::saveIfRunning;
    private String saved = "";
    private boolean isDue;

    /** @param open a view of the open batches */
    FastBatchNote(StreamContext context, Collection<FastBatch> open) {
        this.context = context;
        this.store = context.store();
        this.open = open;
    }

    /** The batches that the previous leader has left open. */
    List<FastBatch> recover() {
        saved = StreamNote.of(store).batches();
        List<String> lines = saved.lines().toList();
        changed();
        return lines.stream()
                .map(line -> FastBatch.fromText(line, lines.size()))
                .toList();
    }

    /** Called when a batch has started, advanced or ended. */
    void changed() {
        if (!isDue && (isKept(ALWAYS_NOTED_MAX) || !saved.isEmpty())) {
            isDue = true;
            context.services().commits().logLater(saving);
        }
    }

    private boolean isKept(int batchesMax) {
        return context.host().isReplicated() && !open.isEmpty() && open.size() <= batchesMax;
    }

    private void saveIfRunning() {
        isDue = false;
        if (!context.isClosed()) {
            save(ALWAYS_NOTED_MAX);
        }
    }

    /** Called when the stream stops. */
    void close() {
        save(Integer.MAX_VALUE);
    }

    private void save(int batchesMax) {
        String text = isKept(batchesMax) ? open.stream().map(FastBatch::toText).collect(Collectors.joining("\n")) : "";
        if (!text.equals(saved) && !store.hasFailed()) {
            StreamNote.of(store).withBatches(text).saveIn(store);
            saved = text;
        }
    }
}
