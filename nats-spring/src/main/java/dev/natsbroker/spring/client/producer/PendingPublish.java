package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.producer.PublishFailure.Verdict;
import dev.natsbroker.spring.client.wire.Stamp;
import dev.natsbroker.spring.partition.Partitioning;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message between its call and its outcome, with what is known of its attempts. Owned by a {@link PublishQueue}. */
final class PendingPublish {
    /** The neighbours in its {@link StreamQueue}, which alone uses these. */
    @Nullable
    PendingPublish previous;

    @Nullable
    PendingPublish next;

    private final long order;
    private final PublishCall call;
    private final @Nullable KeyChain chain;
    private StreamMessage message;
    private @Nullable Partitioning partitioning;
    private List<KeyPause> pausesAtCall = List.of();
    private boolean isOrdered;
    private @Nullable StreamQueue queue;
    private @Nullable Destination destination;

    /** Of the last attempt; null before the first. */
    private @Nullable Stamp stamp;

    private @Nullable String addedId;
    private @Nullable String keptId;
    private boolean mayHaveAddedId = true;
    private boolean isProbe;
    private int attempts;
    private boolean isInFlight;
    /** Whether the last attempt was given up without an answer, which may still come. */
    private boolean isUnanswered;
    /** Why an earlier attempt may have been stored. */
    private @Nullable PublishFailure unknownOutcome;

    private @Nullable PublishFailure refusal;
    private int refusals;

    /**
     * Creates a publish that is in no queue yet.
     *
     * @param order ascends with the calls, from 1
     * @param isOrdered false if nothing that was published before or after it depends on its place
     */
    PendingPublish(long order, PublishCall call, @Nullable KeyChain chain, boolean isOrdered) {
        this.order = order;
        this.call = call;
        this.message = call.message();
        this.chain = chain;
        this.isOrdered = isOrdered;
    }

    long order() {
        return order;
    }

    PublishCall call() {
        return call;
    }

    /** As it is sent; its call has it as it was given. */
    StreamMessage message() {
        return message;
    }

    /** Null unless its stream is partitioned. */
    @Nullable
    Partitioning partitioning() {
        return partitioning;
    }

    /** The name of its partition; null unless its stream is partitioned. */
    @Nullable
    String partition() {
        Partitioning stream = partitioning;
        StreamMessage given = call.message();
        String key = stream == null ? null : stream.keyOf(given.subject(), given.headers());
        return stream == null || key == null ? null : stream.streamOf(stream.partitionOf(key));
    }

    void address(StreamMessage addressed, @Nullable Partitioning stream) {
        message = addressed;
        partitioning = stream;
        refusal = null;
    }

    String subject() {
        return message.subject();
    }

    @Nullable
    KeyChain chain() {
        return chain;
    }

    List<KeyPause> pausesAtCall() {
        return pausesAtCall;
    }

    void pausesAtCall(List<KeyPause> pauses) {
        pausesAtCall = pauses;
    }

    boolean isOrdered() {
        return isOrdered;
    }

    /** Null once it has its outcome. */
    @Nullable
    StreamQueue queue() {
        return queue;
    }

    void queue(@Nullable StreamQueue joined) {
        queue = joined;
    }

    /** Null unless it is ordered and has no session. */
    @Nullable
    Destination destination() {
        return destination;
    }

    void destination(@Nullable Destination known) {
        destination = known;
    }

    @Nullable
    Stamp stamp() {
        return stamp;
    }

    /** Whether it has asked for a session. */
    boolean isOpening() {
        return stamp != null && stamp.has(Stamp.OPEN);
    }

    /** Forgets its number and id, which have no meaning in the queue that it moves to. */
    void startOver() {
        stamp = null;
        addedId = null;
        isOrdered = true;
    }

    /** The message id that the producer has given it. */
    @Nullable
    String addedId() {
        return addedId;
    }

    void addedId(String id) {
        addedId = id;
    }

    /** Returns the added id, for the headers of its next address, and remembers it for all later ones. */
    @Nullable
    String keepAddedId() {
        if (addedId != null) {
            keptId = addedId;
        }
        return keptId;
    }

    boolean hasIdOfProducer() {
        return addedId != null || keptId != null;
    }

    boolean needsId() {
        return mayHaveAddedId
                && addedId == null
                && !message().hasId()
                && !message().isOfBatch();
    }

    /** For a message that is too large with the id. */
    void doWithoutId() {
        stamp = null;
        addedId = null;
        mayHaveAddedId = false;
    }

    /** Whether a stream would recognize a further attempt. */
    boolean isRepeatable() {
        return queue != null && queue.protocol().isRepeatable(this);
    }

    /**
     * Whether its attempts only ask if an earlier one was stored. They expect a last message id that no stream has. A stream looks for a duplicate
     * first, so it answers with the message's sequence if it has the message, and refuses it otherwise.
     */
    boolean isProbe() {
        return isProbe;
    }

    void becomeProbe() {
        isProbe = true;
    }

    int attempts() {
        return attempts;
    }

    int nextAttempt() {
        return attempts % Stamp.ATTEMPTS;
    }

    void sent(Stamp sent) {
        unknownOutcome = unknownOutcome();
        isUnanswered = false;
        isInFlight = true;
        stamp = sent;
        attempts++;
    }

    boolean isInFlight() {
        return isInFlight;
    }

    /** Ends the wait for an answer to the last attempt. */
    void unanswered() {
        isUnanswered |= isInFlight;
        isInFlight = false;
    }

    /** Takes an answer to the last attempt that is no acknowledgement. */
    void refused(PublishFailure answer) {
        isInFlight = false;
        isUnanswered = false;
        if (answer.verdict() == Verdict.UNKNOWN) {
            unknownOutcome = answer;
        }
        refusal = answer;
    }

    /** Takes a stream's word that it has stored none of the attempts. */
    void notStored() {
        isInFlight = false;
        isUnanswered = false;
        unknownOutcome = null;
    }

    /** Whether an attempt before the last may have been stored. */
    boolean isEarlierOutcomeUnknown() {
        return unknownOutcome != null;
    }

    boolean isOutcomeUnknown() {
        return unknownOutcome() != null;
    }

    /** Why it may have been stored; null if it certainly was not. */
    @Nullable
    PublishFailure unknownOutcome() {
        return unknownOutcome == null && (isInFlight || isUnanswered) ? PublishFailure.NO_ANSWER : unknownOutcome;
    }

    /** The last answer that was a refusal. */
    @Nullable
    PublishFailure refusal() {
        return refusal;
    }

    /** The failure to report if it is given up for {@code reason}: after an attempt with an unknown outcome, "not stored" may be untrue. */
    PublishFailure failure(PublishFailure reason) {
        PublishFailure unknown = unknownOutcome();
        return unknown == null || reason.verdict() == Verdict.UNKNOWN ? reason : unknown.andThen(reason);
    }

    /** Counts a refusal of itself or of the message that it waits behind, and returns how many there have been. */
    int countRefusal() {
        return ++refusals;
    }
}
