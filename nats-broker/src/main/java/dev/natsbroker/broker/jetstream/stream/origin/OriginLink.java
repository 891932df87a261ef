package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.jetstream.info.StreamSourceInfo;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jetstream.model.StreamConsumerSource;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.jetstream.rules.Extensions;
import dev.natsbroker.broker.jetstream.rules.LossRules;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.DeliveryReply;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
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
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a stream to the origin of its messages: requests a push consumer through the API, receives its
 * deliveries, replies to its flow control, and reconnects after a gap or silence. Owned by the lane.
 *
 * <pre>
 *   waiting (timer) → requesting (reply inbox, timeout) → connected (deliveries, health timer)
 *      ↑_______________________|________________________________|   on errors, gaps, silence
 * </pre>
 */
abstract class OriginLink {
    private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long DURABLE_ANSWER_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long BACKOFF_MAX_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final long JITTER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final byte[] NO_CONSUMER = {};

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

    /** Whether the consumer can be given up for another one, because its deliveries remove nothing from the origin. */
    private boolean isReplaceable;

    /** Whether the origin may have messages before the consumer's start. */
    private boolean startsMidway;

    private final DeliveryReply reply = new DeliveryReply();
    private final OriginSearch search = new OriginSearch();
    private final OriginStatus status = new OriginStatus();
    private final FlowControlStall stall = new FlowControlStall();
    private byte[] consumer = NO_CONSUMER;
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
    private @Nullable OriginRequest asking;
    private @Nullable Subscription answers;
    private @Nullable Subscription deliveries;
    private Timers.@Nullable Timer setup;
    private Timers.@Nullable Timer answerTimeout;
    private Timers.@Nullable Timer health;
    private boolean stopped;

    OriginLink(StreamContext context, StreamCommit commit, StreamSource source) {
        this.context = context;
        this.commit = commit;
        this.source = source;
        this.transforms = new OriginTransforms(source);
        this.names = new Nuid(context.services().random());
        context.services().work().begin(transforms);
    }

    /** The origin sequence at which a connection begins, usually that of the last copied message; 0 for the configured start. */
    abstract long position();

    /**
     * Builds the next request to the origin.
     *
     * @param start a sequence, or 0 for the configured start
     * @param withIdentity whether an origin that is not the known one is to reject it
     */
    abstract OriginRequest request(long start, boolean withIdentity);

    /** Called when the origin has created the consumer; returns why the stream cannot follow it, or null. */
    abstract @Nullable ApiError connected(OriginAnswer answer, OriginStatus stated);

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

    /** Schedules a connection attempt, rate-limited, with backoff and jitter. */
    final void connectSoon() {
        if (stopped || setup != null || asking != null) {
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
        disconnect();
        if (stopped || !context.isActive()) {
            return;
        }
        asked = true;
        askedNanos = now();
        error = null;
        ask(request(search.start(position()), !search.isRejected()));
    }

    private void ask(OriginRequest request) {
        asking = request;
        String replySubject = "$JSC.R." + names.nextConsumerName();
        answers = context.host().subscribe(replySubject, null, answer -> answered(request, answer));
        int receivers = publish(request.write(context.host().outbound(), replySubject));
        long timeout = request.isDurable() ? DURABLE_ANSWER_NANOS : ANSWER_NANOS;
        // With no responders there is nothing to wait for: the API may not be available yet.
        answerTimeout = timers().after(receivers == 0 ? 0 : timeout, () -> timedOut(request, receivers > 0));
    }

    private void timedOut(OriginRequest request, boolean counts) {
        if (asking == request) {
            fails += counts ? 1 : 0;
            retry();
            StreamConsumerSource durable = source.consumer();
            if (durable != null) {
                deliveries = context.host().subscribe(durable.deliverSubject(), null, message -> probed());
            }
        }
    }

    /** Retries now, because the consumer delivers although its response never arrived. */
    private void probed() {
        if (setup != null && fails > 0) {
            fails = 0;
            timers().cancel(setup);
            setup = null;
            connectSoon();
        }
    }

    private void answered(OriginRequest request, Message message) {
        if (asking != request) {
            return;
        }
        int body = message.bodyOffset() + message.headersLength();
        int end = message.bodyOffset() + message.bodyLength();
        OriginAnswer answer = OriginAnswer.parse(Arrays.copyOfRange(message.buffer(), body, end));
        if (answer == null) {
            return; // ignored: the timeout will follow
        }
        status.scan(message);
        endRequest();
        ApiError rejection = answer.error();
        if (rejection != null && isUnknownThere(rejection) && request.canBeDowngraded()) {
            ask(request.downgraded(names));
        } else if (rejection != null
                && rejection.is(JetStreamError.CONSUMER_STREAM_IDENTITY_MISMATCH)
                && !request.identity().isEmpty()) {
            search.rejected();
            originChanged();
            connectSoon();
        } else if (rejection != null) {
            failed(rejection);
        } else if (!answer.isComplete() || (!request.isDurable() && !Subjects.isValid(answer.deliverSubject()))) {
            failed(setupFailed("invalid consumer create response"));
        } else if (request.isDurable() && !answer.acknowledgesByFlow()) {
            failed(requiresFlowControl());
        } else {
            connected(request, answer);
        }
    }

    private static boolean isUnknownThere(ApiError rejection) {
        return rejection.is(JetStreamError.REQUIRED_API_LEVEL) || rejection.is(JetStreamError.INVALID_JSON);
    }

    abstract ApiError setupFailed(String reason);

    abstract ApiError requiresFlowControl();

    /** Reports the reason in the stream's info, and retries after a delay. */
    final void failed(ApiError reason) {
        error = reason;
        fails++;
        retry();
    }

    private void connected(OriginRequest request, OriginAnswer answer) {
        fails = 0;
        consumer = answer.consumer().getBytes(StandardCharsets.UTF_8);
        deliverySequence = 0;
        receivedSequence = answer.deliveredSequence();
        StreamConsumerSource durable = request.source().consumer();
        String subject = durable == null ? answer.deliverSubject() : durable.deliverSubject();
        heardNanos = now();
        heard = true;
        long before = originSequence;
        long start = search.start(position());
        ApiError refusal = connected(answer, status);
        if (refusal != null) {
            lag = answer.numPending();
            failed(refusal);
            return;
        }
        countGapAfter(before);
        // A work queue of a server that knows no sourcing consumers removes what it delivers.
        isReplaceable = !answer.acknowledgesByFlow() && request.config().sourcing();
        startsMidway = receivedSequence > 0 && receivedSequence < start && start <= position();
        if (!answer.acknowledgesByFlow() && searchesOnUnread(answer.numPending())) {
            connect();
            return;
        }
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
        long left = OriginRequest.STALLED_NANOS - (now() - heardNanos);
        if (left <= 0) {
            retry();
        } else {
            health = timers().after(left, this::checkHealth);
        }
    }

    private void received(byte[] own, Message message) {
        if (own != consumer || !context.isActive() || context.store().hasFailed()) {
            return; // from an earlier connection, or nothing can be stored
        }
        heardNanos = now();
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
            if (reason != null && receivedSequence < position() && search.goesBehindPosition()) {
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
        if (isNext && deliverySequence == 0 && searchesOn(isCopied)) {
            connect();
            return;
        }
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

    /** Whether the number of a new consumer's messages calls for another start. */
    private boolean searchesOnUnread(long pending) {
        if (startsMidway && search.findsNothing(pending)) {
            search.stepBack(pending);
            return true;
        }
        return isReplaceable && search.stepsForward(position() - receivedSequence - 1, pending);
    }

    /** Whether the first delivery of a connection calls for another start. */
    private boolean searchesOn(boolean isCopied) {
        if (!isReplaceable) {
            return false;
        }
        if (isCopied) {
            return search.leavesOut(Math.min(reply.pending(), position() - reply.streamSequence()));
        }
        if (startsMidway) {
            search.stepBack(reply.pending() + 1);
        }
        return startsMidway;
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

    private void control(Message message) {
        if (message.hasReply()) {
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
        }
    }

    private void answerStalled(byte[] reply) {
        if (stall.reported(reply)) {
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

    /** A user has named the prefix, which must lead to no other part of an API. A stored configuration may predate its validation. */
    private int publish(OutboundMessage message) {
        Message view = message.view();
        byte[] subject = view.subjectBuffer();
        int offset = view.subjectOffset();
        int length = view.subjectLength();
        if (Subjects.hasWhitespace(subject, offset, length)) {
            return 0;
        }
        boolean isMisdirected = ServerSubjects.isApi(subject, offset, length)
                && !ServerSubjects.isConsumerRequest(subject, offset, length);
        // The guarded publisher drops it, and logs that.
        return (isMisdirected ? context.host().publisher() : context.host().requester()).publish(message);
    }

    /** Reconnects, starting at the {@link #position}. */
    final void retry() {
        search.reset();
        disconnect();
        connectSoon();
    }

    private void disconnect() {
        endRequest();
        deliveries = unsubscribed(deliveries);
        consumer = NO_CONSUMER;
        stall.end();
        timers().cancel(health);
        timers().cancel(setup);
        health = null;
        setup = null;
    }

    private void endRequest() {
        asking = null;
        answers = unsubscribed(answers);
        timers().cancel(answerTimeout);
        answerTimeout = null;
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
            String subject = OriginRequest.subject(source, ".CONSUMER.DELETE." + source.name() + '.' + consumerName());
            publish(context.host()
                    .outbound()
                    .to(subject.getBytes(StandardCharsets.UTF_8))
                    .body(NO_CONSUMER, NO_CONSUMER));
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
        return error != null ? error : obstacle;
    }

    private Timers timers() {
        return context.services().lane().timers();
    }

    private long now() {
        return context.services().clock().nanoTime();
    }
}
