package dev.natsbroker.broker.jetstream.redrive;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.jetstream.stream.core.StreamNote;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The redrives of one stream of dead letters, one at a time, for as long as the stream runs on this server. Owned by its lane. */
public final class Redrives {
    private final Stream stream;
    private final RedriveNote note;
    private final OfferRound offers;
    private final LetterRemoval removal;
    private @Nullable Redrive latest;

    private Redrives(Stream stream, DeadLetterOrigins origins) {
        this.stream = stream;
        this.note = new RedriveNote(stream.store());
        this.offers = new OfferRound(origins, stream.services().lane());
        this.removal = new LetterRemoval(stream, note, offers);
    }

    /** Continues what the stream's last run or leader has left. */
    public static Redrives resume(Stream stream, DeadLetterOrigins origins) {
        Redrives redrives = new Redrives(stream, origins);
        redrives.removal.resume();
        RedriveNote.Progress progress = redrives.note.progress();
        if (progress != null) {
            redrives.run(progress);
        }
        return redrives;
    }

    /** Whether the stream may have something to {@link #resume}. */
    public static boolean areNotedIn(Stream stream) {
        return !StreamNote.of(stream.store()).deadLetters().isEmpty();
    }

    /** Starts a redrive; completes when that is durable. */
    public CompletableFuture<RedriveStatus> start(RedriveSelection selection) {
        if (latest != null && !latest.hasEnded()) {
            throw rejection(409, "one is running for stream " + stream.config().name() + "; wait for it, or cancel it");
        }
        run(Redrive.begin(stream, selection));
        return status();
    }

    private void run(RedriveNote.Progress progress) {
        Redrive redrive = new Redrive(stream, note, offers, removal, progress);
        redrive.run();
        latest = redrive;
    }

    /** The status of the latest redrive, once a crash can no longer undo it. */
    public CompletableFuture<RedriveStatus> status() {
        return stream.operations().whenDurable(requireLatest().report());
    }

    /** Cancels the latest redrive, unless it has ended; completes with its final status. */
    public CompletableFuture<RedriveStatus> cancel() {
        Redrive redrive = requireLatest();
        return redrive.cancel().thenCompose(ended -> stream.operations().whenDurable(redrive.report()));
    }

    /** Called when the stream has stopped on this server. */
    public void suspend() {
        if (latest != null) {
            latest.suspend();
        }
    }

    private Redrive requireLatest() {
        if (latest == null) {
            throw rejection(
                    404, "none was started for stream " + stream.config().name());
        }
        return latest;
    }

    /** The error for a request about a redrive. */
    public static JetStreamException rejection(int status, String reason) {
        return new ApiError(status, JetStreamError.BAD_REQUEST.errCode(), "redrive: " + reason).toException();
    }
}
