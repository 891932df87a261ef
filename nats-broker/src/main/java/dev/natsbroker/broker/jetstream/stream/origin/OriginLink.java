package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.info.StreamSourceInfo;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jetstream.model.StreamConsumerSource;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.jetstream.rules.Extensions;
import dev.natsbroker.broker.jetstream.rules.LossRules;
import dev.natsbroker.broker.jetstream.stream.core.EndedDelays;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.DeliveryReply;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.SizeNotice;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.subject.ServerSubjects;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a stream to the origin of its messages: requests a push consumer through the API, receives its
 * deliveries, replies to its flow control, and reconnects after a gap or silence. Owned by the lane.
 *
 * <pre>
 *   waiting (timer) → requesting (OriginHandshake)      → connected (deliveries, health timer)
 *      ↑_______________________|________________________________|   on errors, gaps, silence
 * </pre>
 */
abstract class OriginLink implements OriginHandshake.Listener {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long BACKOFF_MAX_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A silence is reported only after the time for one reconnect, so that a new leader of the origin causes no error. */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final byte[] NO_CONSUMER = {};
    private static final EndedDelays NO_NOTICE = new EndedDelays(0, 0, List.of());

    final StreamContext context;
    final StreamCommit commit;
    final StreamSource source;
    final OriginTransforms transforms;
    final Nuid names;

    /** The last origin sequence that has been processed here. */
    long originSequence;

    /** The number of the consumer's last delivery. */
    private long deliverySequence;

    /** The origin sequence of that delivery, or the one before the consumer's start. Only this much is acknowledged. */
    private long receivedSequence;

    private long receivedTimeNanos;

    /** Whether the consumer is a durable one, which the next request resets. */
    private boolean acknowledges;

    /** Whether the origin has rejected its former identity. */
    private boolean isReplaced;

    /** Whether the last copied message no longer fits through the connection. */
    private boolean startsAfterPosition;

    /** The silence that the heartbeats of the latest consumer explain. */
    private long stalledNanos = OriginRequest.STALLED_NANOS;
    /** The silence after which the link reconnects, if that is longer. */
    private long timeoutNanos = OriginRequest.STALLED_NANOS;

    private final OriginHandshake handshake;
    private final DeliveryReply reply = new DeliveryReply();
    private final OriginStatus status = new OriginStatus();
    private final FlowControlStall stall = new FlowControlStall();
    private byte[] consumer = NO_CONSUMER;
    private EndedDelays lastNotice = NO_NOTICE;
    private long lag;
    private long heardNanos;
    private boolean heard;
    private @Nullable ApiError error;

    /** Why the next message of the origin is not stored. It outlasts the connections that try again. */
    private @Nullable ApiError obstacle;

    private long missed;
    private @Nullable Instant lastMissed;
    private int fails;
    private boolean asked;
    private long askedNanos;
    private @Nullable Subscription deliveries;
    private Timers.@Nullable Timer setup;
    private Timers.@Nullable Timer health;
    private boolean stopped;

    OriginLink(StreamContext context, StreamCommit commit, StreamSource source) {
        this.context = context;
        this.commit = commit;
        this.source = source;
        this.transforms = new OriginTransforms(source);
        this.names = new Nuid(context.services().random());
        this.handshake = new OriginHandshake(context, source, names, this);
        this.heardNanos = now();
        context.services().work().begin(transforms);
    }

    /** The origin sequence at which a connection begins, usually that of the last copied message; 0 for the configured start. */
    abstract long position();

    /** The latest timestamp of a copied message; 0 if it is unknown. */
    abstract long latestNanos();

    /**
     * Builds the next request to the origin.
     *
     * @param start a sequence, or 0 for the configured start
     * @param withIdentity whether an origin that is not the known one is to reject it
     */
    abstract OriginRequest request(long start, boolean withIdentity);

    /** Called when the origin has created the consumer; returns why the stream cannot follow it, or null. */
    abstract @Nullable ApiError connected(OriginConsumer created);

    /** Whether the stream has had the next delivered message. */
    abstract boolean has(Message message, DeliveryReply delivery);

    /**
     * Stores a message that the stream has not had.
     *
     * @return false if it must be redelivered on a new connection
     */
    abstract boolean take(Message message, DeliveryReply delivery);

    /** Called when the origin has another identity, or fewer messages than the stream has had. */
    abstract void originChanged();

    /** Returns true if the position does not apply to this origin and was discarded, so that the link needs another consumer. */
    boolean startsOver(OriginConsumer created) {
        return false;
    }

    /** Schedules a connection attempt, rate-limited, with backoff and jitter. */
    final void connectSoon() {
        if (stopped || setup != null || handshake.isRunning()) {
            return;
        }
        long delay = 0;
        if (asked) {
            delay = Math.max(0, RETRY_NANOS - (now() - askedNanos));
        }
        delay += Math.min(BACKOFF_NANOS * fails, BACKOFF_MAX_NANOS);
        delay += JITTER_NANOS + context.services().random().nextLong(JITTER_NANOS);
        setup = timers().after(delay, this::connect);
    }

    private void connect() {
        setup = null;
        if (consumer == NO_CONSUMER) {
            disconnect();
        }
        if (stopped || !context.isActive()) {
            return;
        }
        asked = true;
        askedNanos = now();
        OriginRequest bySequence = request(position() + (startsAfterPosition ? 1 : 0), !isReplaced);
        if (isReplaced) {
            handshake.resumeInReplacedOrigin(request(0, false), bySequence, latestNanos());
        } else {
            handshake.resume(bySequence, position() + 1, latestNanos());
        }
    }

    @Override
    public final void timedOut(boolean wasReceived) {
        fails += wasReceived ? 1 : 0;
        error = null;
        unreachable();
        connectSoon();
        StreamConsumerSource durable = source.consumer();
        if (durable != null) {
            deliveries = context.host().subscribe(durable.deliverSubject(), null, message -> probed());
        }
    }

    /** Called when a request to the origin has received no response. */
    void unreachable() {}

    /** Retries now, because the consumer delivers although its response never arrived. */
    private void probed() {
        if (setup != null && fails > 0) {
            fails = 0;
            timers().cancel(setup);
            setup = null;
            connectSoon();
        }
    }

    @Override
    public final void rejected(OriginRequest request, ApiError reason) {
        if (reason.is(JetStreamError.CONSUMER_STREAM_IDENTITY_MISMATCH)
                && !request.identity().isEmpty()) {
            originChanged();
            retry();
            isReplaced = true;
        } else {
            failed(reason);
        }
    }

    @Override
    public final void created(OriginConsumer created) {
        OriginAnswer answer = created.answer();
        StreamConsumerSource durable = source.consumer();
        if (!answer.isComplete() || (durable == null && !Subjects.isValid(answer.deliverSubject()))) {
            failed(setupFailed("invalid consumer create response"));
        } else if (durable != null && !answer.acknowledgesByFlow()) {
            failed(requiresFlowControl());
        } else if (startsOver(created)) {
            retry();
        } else {
            follow(created, durable == null ? answer.deliverSubject() : durable.deliverSubject());
        }
    }

    abstract ApiError setupFailed(String reason);

    abstract ApiError requiresFlowControl();

    /** Reports the reason in the stream's info, and retries after a delay. */
    final void failed(ApiError reason) {
        error = reason;
        fails++;
        retry();
    }

    private void follow(OriginConsumer created, String subject) {
        disconnect();
        OriginAnswer answer = created.answer();
        error = null;
        isReplaced = false;
        fails = 0;
        consumer = answer.consumer().getBytes(StandardCharsets.UTF_8);
        lastNotice = NO_NOTICE;
        deliverySequence = 0;
        receivedSequence = answer.deliveredSequence();
        acknowledges = answer.acknowledgesByFlow();
        stalledNanos = answer.stalledNanos();
        lag = answer.numPending();
        heardNanos = now();
        heard = true;
        long before = originSequence;
        ApiError refusal = connected(created);
        if (refusal != null) {
            failed(refusal);
            return;
        }
        countGapAfter(before);
        byte[] own = consumer;
        deliveries =
                context.host().subscribe(subject, null, context.host().withinShare(message -> received(own, message)));
        health = timers().after(OriginRequest.STALLED_NANOS, this::checkHealth);
    }

    /** Under a filter, which a configured consumer may have too, the messages in a gap may have been of other subjects. */
    private void countGapAfter(long before) {
        boolean takesAll = source.consumer() == null
                && (source.filterSubject().isEmpty() || source.filterSubject().equals(">"))
                && source.subjectTransforms().stream()
                        .allMatch(
                                each -> each.source().isEmpty() || each.source().equals(">"));
        if (before > 0 && originSequence > before && takesAll && !LossRules.holdsState(source.name())) {
            long gap = originSequence - before;
            boolean isSilenced = context.config().metadata().containsKey(Extensions.SILENCE + "source_missed");
            context.refused(
                    isSilenced ? Level.DEBUG : Level.WARN,
                    RefusalCause.MESSAGE_MISSED,
                    "has missed up to " + gap + " messages that '" + source.name()
                            + "' removed while it was not connected",
                    gap);
            missed += gap;
            lastMissed = context.services().clock().now();
        }
    }

    private void checkHealth() {
        long timeout = Math.max(timeoutNanos, stalledNanos);
        long left = timeout - (now() - heardNanos);
        if (left > 0) {
            health = timers().after(left, this::checkHealth);
        } else if (acknowledges) {
            // The reset discards the deliveries in transit, so a slow line needs more time on the next attempt.
            timeoutNanos = Math.min(2 * timeout, BACKOFF_MAX_NANOS);
            retry();
        } else {
            // The subscription stays until there is another consumer: deliveries may only be delayed by a slow line.
            health = null;
            connectSoon();
        }
    }

    private void received(byte[] own, Message message) {
        if (own != consumer || !context.isActive() || context.store().hasFailed()) {
            return; // from an earlier connection, or nothing can be stored
        }
        heardNanos = now();
        if (health == null) {
            cancelAttempt();
            fails = 0;
            checkHealth();
        }
        if (status.isControl(message)) {
            status.scan(message);
            control(message);
        } else if (reply.parse(message.buffer(), message.replyOffset(), message.replyLength())
                && reply.isOf(own)
                && reply.deliveries() <= 1) {
            stall.end();
            delivered(message);
        } else {
            String reason = SizeNotice.reasonIn(message);
            if (reason != null && receivedSequence < position() && !startsAfterPosition) {
                startsAfterPosition = true;
                disconnect();
                connect();
            } else if (reason != null) {
                ApiError tooLarge = JetStreamError.STREAM_MESSAGE_EXCEEDS_MAXIMUM.toError();
                stands(new ApiError(tooLarge.code(), tooLarge.errCode(), reason));
                retry();
            }
        }
    }

    /** Any other number than the next means that deliveries were lost, or that the consumer was reset or replaced. */
    private void delivered(Message message) {
        if (reply.consumerSequence() == deliverySequence
                && reply.streamSequence() == receivedSequence
                && reply.timeNanos() == receivedTimeNanos) {
            return; // the same delivery, by a second import or connection
        }
        long pending = reply.pending();
        boolean isNext = reply.consumerSequence() == deliverySequence + 1 && reply.streamSequence() > receivedSequence;
        boolean isCopied = isNext && has(message, reply);
        if (!isNext || !(isCopied || take(message, reply))) {
            lag = pending + 1;
            retry();
            return;
        }
        deliverySequence++;
        receivedSequence = reply.streamSequence();
        receivedTimeNanos = reply.timeNanos();
        lag = Math.max(0, pending - 1);
        caughtUpTo(receivedSequence, pending);
        if (obstacle != null && !isCopied) {
            obstacle = null;
        }
    }

    /** Reports in the stream's info, and once in the log, why the next message is not stored. */
    final void stands(ApiError reason) {
        // A stream that is full, and makes room by and by, would fill the log.
        if (obstacle == null && needsOperator(reason)) {
            context.services()
                    .log()
                    .warn("JetStream: stream '" + context.host().account() + " > "
                            + context.config().name() + "' waits after message " + originSequence + " of '"
                            + source.name() + "': " + Subjects.quote(reason.description()));
        }
        obstacle = reason;
    }

    private static boolean needsOperator(ApiError reason) {
        return reason.is(JetStreamError.CONSUMER_STREAM_IDENTITY_MISMATCH)
                || reason.is(JetStreamError.STREAM_MESSAGE_EXCEEDS_MAXIMUM)
                || reason.is(JetStreamError.STREAM_HEADER_EXCEEDS_MAXIMUM);
    }

    /** Receives the sequence of a delivery, and the number of messages still pending at the origin. */
    void caughtUpTo(long sequence, long pending) {}

    /** Receives the sequences at which no delayed message waits at the origin any more. */
    void delaysEnded(List<EndedDelays.Range> ranges) {}

    /** After a lost notice or delivery, the next connection reports all ranges again. */
    private void noticed(EndedDelays notice) {
        if (notice.equals(lastNotice)) {
            return; // the same notice, by a second import or connection
        }
        if (notice.lastDelivery() == deliverySequence
                && (notice.number() == 1 || notice.number() == lastNotice.number() + 1)) {
            lastNotice = notice;
            delaysEnded(notice.ranges());
        } else {
            retry();
        }
    }

    private void control(Message message) {
        EndedDelays notice = EndedDelays.parse(message);
        if (notice != null) {
            noticed(notice);
        } else if (message.hasReply()) {
            byte[] to = Arrays.copyOfRange(
                    message.buffer(), message.replyOffset(), message.replyOffset() + message.replyLength());
            byte[] block = ("NATS/1.0\r\nNats-Last-Consumer: " + deliverySequence + "\r\nNats-Last-Stream: "
                            + receivedSequence + "\r\n\r\n")
                    .getBytes(StandardCharsets.US_ASCII);
            // The reply may act as an ack, after which the origin removes messages, so they must be durable here
            // first.
            commit.whenDurable(() -> answerFlowControl(to, block));
        } else if (status.lastDelivery() >= 0 && status.lastDelivery() != deliverySequence) {
            retry();
        } else if (status.stalledReply().length > 0) {
            answerStalled(status.stalledReply());
        } else {
            stall.end();
            obstacle = null; // the message was removed at the origin
            idled();
        }
    }

    private void idled() {
        if (status.pending() > 0) {
            lag = status.pending();
        } else if (source.consumer() == null) { // older origins do not report that a configured consumer is paused
            lag = 0;
        }
        if (timeoutNanos > OriginRequest.STALLED_NANOS) {
            timeoutNanos = OriginRequest.STALLED_NANOS;
            timers().cancel(health);
            checkHealth();
        }
    }

    private void answerStalled(byte[] reply) {
        if (stall.reported(reply, now())) {
            context.services()
                    .log()
                    .warn("JetStream: stream '" + context.host().account() + " > "
                            + context.config().name()
                            + "' is stalled on flow control, its replies do not reach the consumer of '" + source.name()
                            + "': check that $JS.FC.> is imported and permitted");
        }
        answerFlowControl(reply, NO_CONSUMER);
    }

    /** Any client may impersonate the origin, and name any subject as the reply subject or in a header. */
    private void answerFlowControl(byte[] subject, byte[] block) {
        if (ServerSubjects.isFlowControl(subject, 0, subject.length)
                && !Subjects.hasWhitespace(subject, 0, subject.length)) {
            context.host()
                    .requester()
                    .publish(context.host().outbound().to(subject).body(block, NO_CONSUMER));
        }
    }

    /** Reconnects, starting at the {@link #position}. */
    final void retry() {
        isReplaced = false;
        startsAfterPosition = false;
        disconnect();
        connectSoon();
    }

    private void disconnect() {
        cancelAttempt();
        deliveries = unsubscribed(deliveries);
        consumer = NO_CONSUMER;
        stall.end();
        timers().cancel(health);
        health = null;
    }

    private void cancelAttempt() {
        handshake.cancel();
        timers().cancel(setup);
        setup = null;
    }

    private @Nullable Subscription unsubscribed(@Nullable Subscription subscription) {
        if (subscription != null) {
            context.host().unsubscribe(subscription);
        }
        return null;
    }

    /** Stops the link permanently; {@code withConsumer} also deletes the origin's consumer, if this link created it. */
    final void stop(boolean withConsumer) {
        stopped = true;
        disconnect();
        if (withConsumer && source.consumer() == null) {
            handshake.deleteConsumer(consumerName());
        }
    }

    /** The name of the consumer, if this link creates it. */
    abstract String consumerName();

    final StreamSourceInfo info(long sequence) {
        return new StreamSourceInfo(
                source.name(),
                source.external(),
                lag,
                sequence,
                heard ? now() - heardNanos : -1,
                problem(),
                source.filterSubject(),
                source.subjectTransforms(),
                missed,
                lastMissed);
    }

    @Nullable
    ApiError problem() {
        if (stall.isLasting()) {
            return JetStreamError.SOURCE_CONSUMER_STALLED.toError();
        }
        ApiError known = error != null ? error : obstacle;
        return known == null && now() - heardNanos > stalledNanos + RECONNECT_NANOS
                ? setupFailed("the origin does not respond")
                : known;
    }

    private Timers timers() {
        return context.services().lane().timers();
    }

    private long now() {
        return context.services().clock().nanoTime();
    }
}
