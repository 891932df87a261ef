package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.Retries;
import dev.natsbroker.spring.client.wire.Stamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.util.backoff.BackOffExecution;

/**
 * Messages that must reach a stream in order, and which of them may be sent now. They are sent without waiting for each other until one is
 * refused or goes unanswered. The queue then stalls, and after a pause goes back to its first message. That is sent alone, and each answer
 * lets one more be in flight. Owned by a {@link PublishQueue}.
 *
 * <pre>
 *   FLOWING ── refusal, silence or a new connection ──► STALLED
 *      ▲                                                   │
 *      └── the pause is over, and no more answers are awaited
 * </pre>
 */
final class StreamQueue {
    /** A change of leader takes about this long, and a healthy stream answers much sooner. */
    static final Duration SILENCE = Duration.ofSeconds(2);

    private static final int SILENCE_DOUBLINGS_MAX = 3;

    private enum State {
        FLOWING,
        STALLED
    }

    private final PublishProtocol protocol;
    private final Set<KeyChain> chainsInFlight = new HashSet<>();

    private State state = State.FLOWING;
    private @Nullable PendingPublish first;
    private @Nullable PendingPublish last;
    /** The first message that has not been sent since the queue last went back. */
    private @Nullable PendingPublish unsent;

    private int size;
    private int inFlight;
    private int window = Integer.MAX_VALUE;

    private long resumeAt;
    private long lastRefusedAt;
    /** Null while the stream answers. */
    private @Nullable BackOffExecution pauses;

    private long waitingSince;
    private int silences;

    StreamQueue(PublishProtocol protocol) {
        this.protocol = protocol;
    }

    PublishProtocol protocol() {
        return protocol;
    }

    @Nullable
    PendingPublish first() {
        return first;
    }

    boolean isEmpty() {
        return first == null;
    }

    int size() {
        return size;
    }

    /** A copy, in order. */
    List<PendingPublish> toList() {
        List<PendingPublish> all = new ArrayList<>();
        for (PendingPublish each = first; each != null; each = each.next) {
            all.add(each);
        }
        return all;
    }

    boolean isStalled() {
        return state == State.STALLED;
    }

    boolean hasInFlight() {
        return inFlight > 0;
    }

    /** Whether the stream has refused or ignored a message, and has stored none since. */
    boolean isRetrying() {
        return pauses != null;
    }

    /** The message must not be in flight. */
    void add(PendingPublish publish) {
        size++;
        publish.queue(this);
        publish.previous = last;
        if (last == null) {
            first = publish;
        } else {
            last.next = publish;
        }
        last = publish;
        if (unsent == null) {
            unsent = publish;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    void remove(PendingPublish publish, long now) {
        endAttempt(publish);
        PendingPublish before = publish.previous;
        PendingPublish after = publish.next;
        if (before == null) {
            first = after;
            waitingSince = now;
        } else {
            before.next = after;
        }
        if (after == null) {
            last = before;
        } else {
            after.previous = before;
        }
        if (unsent == publish) {
            unsent = after;
        }
        publish.previous = null;
        publish.next = null;
        publish.queue(null);
        size--;
        if (first == null) {
            state = State.FLOWING;
            window = Integer.MAX_VALUE;
            recover();
        }
    }

    /** The next message to send, if one may be sent now. */
    @Nullable
    PendingPublish due(long now) {
        if (state == State.STALLED) {
            if (now - resumeAt < 0 || (inFlight > 0 && protocol.awaitsAnswers(now - lastRefusedAt))) {
                return null;
            }
            goBack();
        }
        PendingPublish next = unsent;
        return next != null && inFlight < window && (next.previous == null || protocol.mayFollow(next, this))
                ? next
                : null;
    }

    private void goBack() {
        stopWaiting();
        state = State.FLOWING;
        unsent = first;
        window = 1;
    }

    void sent(PendingPublish publish, Stamp stamp, long now) {
        publish.sent(stamp);
        inFlight++;
        unsent = publish.next;

        if (publish.previous == null) {
            waitingSince = now;
        }
    }

    /** Notes the key of a message that is about to be sent, until that attempt ends. */
    void holdKeyOf(PendingPublish publish) {
        if (publish.chain() != null) {
            chainsInFlight.add(publish.chain());
        }
    }

    boolean holdsKeyOf(PendingPublish publish) {
        return chainsInFlight.contains(publish.chain());
    }

    /** The stream has decided on a message, so it is available. */
    void answered() {
        if (window < Integer.MAX_VALUE) {
            window++;
        }
        if (state == State.FLOWING) {
            recover();
        }
    }

    private void recover() {
        pauses = null;
        silences = 0;
    }

    /** Takes a message off the wire; it stays in the queue. */
    void endAttempt(PendingPublish publish) {
        if (publish.isInFlight()) {
            publish.unanswered();
            inFlight--;
            if (!chainsInFlight.isEmpty()) {
                chainsInFlight.remove(publish.chain());
            }
        }
    }

    /** Gives up waiting for the answers to what is in flight. */
    void stopWaiting() {
        for (PendingPublish each = first; each != null && inFlight > 0; each = each.next) {
            endAttempt(each);
        }
    }

    /** Stalls for a pause, since the stream is unavailable. */
    void pause(long now) {
        lastRefusedAt = now;
        if (state == State.FLOWING || pauses == null) {
            pauses = pauses == null ? Retries.STEADY.start() : pauses;
            state = State.STALLED;
            resumeAt = now + TimeUnit.MILLISECONDS.toNanos(pauses.nextBackOff());
        }
    }

    /** Stalls without a pause. */
    void restart(long now) {
        lastRefusedAt = now;
        if (state == State.FLOWING && first != null) {
            state = State.STALLED;
            resumeAt = now;
        }
    }

    /** Takes over the stall of the queue that its first message has come from. */
    void stallLike(StreamQueue other) {
        if (other.state == State.STALLED) {
            state = State.STALLED;
            resumeAt = other.resumeAt;
            pauses = Retries.STEADY.start();
        }
    }

    /** Whether the oldest message in flight has gone unanswered for too long. One that cannot be repeated waits for its timeout. */
    boolean isSilent(long now) {
        if (inFlight == 0 || (first != null && first.isInFlight() && !first.isRepeatable())) {
            return false;
        }
        return now - waitingSince >= SILENCE.toNanos() << Math.min(silences / 2, SILENCE_DOUBLINGS_MAX);
    }

    /** Takes what is in flight for lost. */
    void silent(long now) {
        silences++;
        stopWaiting();
        pause(now);
        protocol.unanswered();
    }

    /** Starts to count the silence again, because the messages may only now have reached the server. */
    void waitAnew(long now) {
        waitingSince = now;
    }
}
