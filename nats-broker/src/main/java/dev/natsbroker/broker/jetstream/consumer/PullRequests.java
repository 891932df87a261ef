package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.PriorityPolicy;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.runtime.Durations;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The waiting pull requests of one consumer. Accepts them, selects the one that gets the next message, and terminates them with a status: 404
 * if there are no messages, 408 on expiry, 409 at a limit or a conflict. Owned by the lane.
 */
final class PullRequests {
    private static final long FULL_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** An MQTT shared subscription has a request for each member, and as a push consumer no {@code max_waiting}. */
    private static final int SHARED_WAITING_MAX = 100_000;

    /** A check visits all requests, so the next one waits this long for each full thousand. */
    private static final long CHECK_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** For how long the subscription of a requester in another account is expected to arrive from its server. */
    private static final long IMPORTER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A request that is denied this many messages ends, so the consumer skips more only for a client that asks again. */
    private static final int SKIPPED_MAX = 256;

    private final ConsumerContext context;
    private final StatusMessages statuses;
    private final PriorityGroup group;
    private final PendingCount pendingCount;
    private final RoundRoom room;
    private final RequestRing ring;
    private final Turns turns = new Turns();
    private final RecentRequests recent = new RecentRequests();
    private final ResettableTimer alarm;
    /** The request whose turn has begun, and is not over. */
    private @Nullable PullRequest current;

    private long lastCheckNanos;
    private long lastActiveNanos;
    private boolean stalled;
    private boolean hasAwaitedLink;

    PullRequests(
            ConsumerContext context,
            StatusMessages statuses,
            PriorityGroup group,
            PendingCount pendingCount,
            RoundRoom room) {
        this.context = context;
        this.ring = new RequestRing(context.heap);
        this.statuses = statuses;
        this.group = group;
        this.pendingCount = pendingCount;
        this.room = room;
        this.alarm = new ResettableTimer(context.timers, context.clock, this::ring);
        this.lastActiveNanos = context.clock.nanoTime();
        this.lastCheckNanos = lastActiveNanos - FULL_CHECK_NANOS;
    }

    boolean isEmpty() {
        return ring.isEmpty();
    }

    /** When the last request arrived or expired, or the last message was delivered or acknowledged. */
    long lastActiveNanos() {
        return lastActiveNanos;
    }

    void touch(long nowNanos) {
        lastActiveNanos = nowNanos;
    }

    /** The number of live requests. */
    int count() {
        check(false, context.clock.nanoTime());
        return ring.size();
    }

    /** The reply subjects of the waiting requests, and of the last ones that have ended. */
    List<String> inboxes() {
        return Stream.concat(recent.all().stream(), waiting().stream())
                .map(request -> new String(request.reply, StandardCharsets.UTF_8))
                .distinct()
                .toList();
    }

    /** A copy of the waiting requests, in the order in which they are served. */
    List<PullRequest> waiting() {
        List<PullRequest> waiting = new ArrayList<>(ring.size());
        for (PullRequest request = ring.head(); request != null; request = request.next) {
            waiting.add(request);
        }
        return waiting;
    }

    /** Accepts a request; returns whether it is now waiting, so that a delivery may be possible. */
    boolean take(Message message, int offset, int length) {
        byte[] buffer = message.buffer();
        ConsumerConfig config = context.config();
        String rejection;
        if (!context.servesPullRequests()) {
            rejection = "409 Consumer is push based";
        } else {
            try {
                NextRequest asked = NextRequest.read(buffer, offset, length);
                long now = context.clock.nanoTime();
                rejection = rejectionOf(asked, config, now);
                if (rejection == null) {
                    PullRequest request =
                            new PullRequest(buffer, message.replyOffset(), message.replyLength(), asked, now);
                    request.importer = context.host.publisher().requesterOf(message);
                    return add(request, now);
                }
            } catch (GoJsonException e) {
                rejection = "400 Bad Request - " + e.getMessage();
            }
        }
        if (!rejection.isEmpty()) {
            statuses.reject(buffer, message.replyOffset(), message.replyLength(), rejection);
        }
        return false;
    }

    private boolean add(PullRequest request, long nowNanos) {
        recent.add(request);
        if (context.config().priorityPolicy() == PriorityPolicy.PRIORITIZED) {
            ring.addByPriority(request);
        } else {
            ring.addLast(request);
        }
        lastActiveNanos = nowNanos;
        setAlarm(request);
        return true;
    }

    private void setAlarm(PullRequest request) {
        if (request.asked.expiresNanos != 0) {
            checkAt(request.expiresNanos);
        }
        if (request.hasHeartbeat()) {
            checkAt(request.heartbeatNanos);
        }
        if (request.importer != null && !request.importer.isSeen()) {
            awaitImporter(request);
        }
    }

    /** A subscription that comes and goes between two checks would never count as gone. */
    private void awaitImporter(PullRequest request) {
        long now = context.clock.nanoTime();
        long age = request.ageNanos(now);
        if (age < IMPORTER_WAIT_NANOS) {
            checkAt(now + Math.max(CHECK_PAUSE_NANOS, age));
        }
    }

    private void checkAt(long nanos) {
        long earliest = lastCheckNanos + ring.size() / 1000 * CHECK_PAUSE_NANOS;
        alarm.at(nanos - earliest < 0 ? earliest : nanos);
    }

    /** The status line to reject with, empty to reject silently, or null to accept. */
    private @Nullable String rejectionOf(NextRequest asked, ConsumerConfig config, long nowNanos) {
        String rejection = limitRejection(asked, config);
        if (rejection == null) {
            rejection = group.rejectionOf(asked);
        }
        if (rejection != null) {
            return rejection;
        }
        long maxWaiting = config.isPush() ? SHARED_WAITING_MAX : config.maxWaiting();
        if (!context.heap.admitsRequest()) {
            maxWaiting = Math.min(maxWaiting, ring.size());
        }
        boolean isFull = ring.size() >= maxWaiting;
        if (isFull && nowNanos - lastCheckNanos > FULL_CHECK_NANOS) {
            check(false, nowNanos);
        }
        if (asked.noWait) {
            rejection = oneShotRejection(asked, nowNanos);
            if (rejection != null) {
                lastActiveNanos = nowNanos;
                return rejection;
            }
        }
        if (ring.size() >= maxWaiting) {
            return asked.heartbeatNanos > 0 ? "" : "409 Exceeded MaxWaiting";
        }
        return null;
    }

    private static @Nullable String limitRejection(NextRequest asked, ConsumerConfig config) {
        if (config.maxRequestBatch() > 0 && asked.batch > config.maxRequestBatch()) {
            return "409 Exceeded MaxRequestBatch of " + config.maxRequestBatch();
        }
        if (config.maxRequestExpiresNanos() > 0 && asked.expiresNanos > config.maxRequestExpiresNanos()) {
            return "409 Exceeded MaxRequestExpires of " + Durations.text(config.maxRequestExpiresNanos());
        }
        if (config.maxRequestMaxBytes() > 0 && asked.maxBytes > config.maxRequestMaxBytes()) {
            return "409 Exceeded MaxRequestMaxBytes of " + config.maxRequestMaxBytes();
        }
        return null;
    }

    private @Nullable String oneShotRejection(NextRequest asked, long nowNanos) {
        long available = pendingCount.value()
                + context.state.pending().queuedCount()
                + context.state.pending().deferredCount();
        if (available == 0) {
            return asked.expiresNanos == 0 ? "404 No Messages" : null;
        }
        // Requests that wait beside withheld messages will not take those.
        return context.withheld.waitingCount() == 0 && available < check(false, nowNanos)
                ? "408 Requests Pending"
                : null;
    }

    /**
     * Selects the request for a message of {@code size} bytes. Requests that cannot take it are terminated or skipped.
     *
     * @param available the number of messages, including this one
     */
    @Nullable
    PullRequest next(long size, long available, long nowNanos) {
        if (context.config().priorityPolicy() == PriorityPolicy.PRIORITIZED) {
            return firstThatTakes(size, available, nowNanos);
        }
        int passedOver = 0;
        for (PullRequest request = ring.head(); request != null; request = ring.head()) {
            if (takes(request, size, available, nowNanos)) {
                return request;
            }
            if (request == ring.head()) {
                ring.requeue(request, false);
                if (++passedOver >= ring.size()) {
                    return null;
                }
            }
        }
        return null;
    }

    /** A request that is passed over keeps its place. */
    private @Nullable PullRequest firstThatTakes(long size, long available, long nowNanos) {
        PullRequest following;
        for (PullRequest request = ring.head(); request != null; request = following) {
            following = request.next;
            if (takes(request, size, available, nowNanos)) {
                return request;
            }
        }
        return null;
    }

    /** Whether a waiting request can take the message; terminates it if it can take no other either. */
    boolean takes(PullRequest request, long size, long available, long nowNanos) {
        if (request.isExpired(nowNanos)) {
            expire(request, nowNanos);
            return false;
        }
        if (request.hasImporterLeft()) {
            end(request, "408 Interest Expired");
            return false;
        }
        if (request.awaitsLink()) {
            hasAwaitedLink = true;
            return false;
        }
        if (!room.admits(request, request.reply)) {
            return false;
        }
        PriorityGroup.Verdict verdict = group.verdict(request, available);
        if (verdict == PriorityGroup.Verdict.WRONG_PIN) {
            end(request, "423 Nats-Wrong-Pin-Id");
        } else if (verdict != PriorityGroup.Verdict.PASS_OVER) {
            if (fits(request, size)) {
                return true;
            }
            end(request, "409 Message Size Exceeds MaxBytes");
            group.release(verdict);
        }
        return false;
    }

    /** Whether a request was passed over since the previous call, because its link to another server is full. */
    boolean takeHasAwaitedLink() {
        boolean hasAwaited = hasAwaitedLink;
        hasAwaitedLink = false;
        return hasAwaited;
    }

    private static boolean fits(PullRequest request, long size) {
        return request.asked.maxBytes <= 0 || size <= request.bytesLeft;
    }

    /** The number of further messages that the request that was served last would get in a row. */
    long restOfTurn(PullRequest request) {
        if (ring.size() == 1 && ring.head() == request) {
            return request.messagesLeft;
        }
        return current == request ? Math.min(request.messagesLeft, turns.left()) : 0;
    }

    /** Charges delivered messages with {@code size} bytes in all to the request. */
    void served(PullRequest request, int messages, long size, long nowNanos) {
        lastActiveNanos = nowNanos;
        if (request.asked.maxBytes > 0) {
            request.bytesLeft -= size;
            if (request.bytesLeft == 0) {
                request.messagesLeft = messages;
            }
        }
        if (current != null && current != request) {
            turns.end(); // its request has ended, or was passed over
        }
        current = null;
        request.delivered += messages;
        request.messagesLeft -= messages;
        if (request.messagesLeft <= 0) {
            ring.remove(request);
            turns.end();
            if (request.bytesLeft > 0) {
                statuses.sendWithRest(request.reply, "409 Batch Completed", request.messagesLeft, request.bytesLeft);
            }
            return;
        }
        request.heartbeatNanos = nowNanos + request.asked.heartbeatNanos;
        if (turns.count(messages)) {
            turns.end();
            requeue(request);
        } else {
            current = request;
        }
    }

    private void requeue(PullRequest request) {
        ring.requeue(request, context.config().priorityPolicy() == PriorityPolicy.PRIORITIZED);
    }

    /** Begins a round in which at least {@code messages} can be delivered. */
    void divide(long messages) {
        if (ring.size() > 1 && ring.allAskForPacks()) {
            turns.divide(messages, ring.size());
        }
    }

    /** Ends a round: the next one begins with another request. */
    void endTurns() {
        if (current != null && current == ring.head()) {
            requeue(current);
        }
        current = null;
        turns.clear();
    }

    /**
     * Credits a request with a message that has not reached its client, who still waits for it.
     *
     * @return null if the request is not known any more, or if the message has ended it for the client
     */
    @Nullable
    PullRequest takeBack(byte[] inbox) {
        PullRequest request = Stream.concat(waiting().stream(), recent.all().stream())
                .filter(each -> each.delivered > 0 && each.isAnsweredAt(inbox))
                .findFirst()
                .orElse(null);
        if (request == null || (request.messagesLeft <= 0 && request.asked.maxBytes > 0)) {
            return null;
        }
        request.delivered--;
        if (request.messagesLeft++ <= 0) {
            request.messagesLeft = 1; // a request without a batch size has one message
            ring.addLast(request);
            requeue(request);
            setAlarm(request);
        }
        return request;
    }

    /** For the requests that do not expire; the others are replaced by their clients. */
    void forgetDenials() {
        waiting().stream().filter(request -> request.asked.expiresNanos == 0).forEach(Reader::forgetDenials);
    }

    /** Precedes the usual status, from which clients learn that the request has ended. One that got messages is not made to fail. */
    private void reportDenial(PullRequest request) {
        if (request.deniedSubject != null && request.delivered == 0) {
            statuses.denied(request.reply);
        }
    }

    /** Charges a request with a message that was skipped because it was denied. */
    void skipped(PullRequest request) {
        if (++request.skipped >= SKIPPED_MAX) {
            end(request, "408 Request Timeout");
        }
    }

    /** Drops a request whose reply subject has no interest any more. */
    void lost(PullRequest request) {
        ring.remove(request);
    }

    /** Terminates the no-wait requests, because there is nothing to deliver. */
    void drained() {
        if (ring.oneShots() > 0) {
            check(true, context.clock.nanoTime());
        }
    }

    /** Terminates the no-wait requests that may not have the next message, except those that only wait for their client. */
    void declined() {
        if (ring.oneShots() > 0) {
            check(request -> !request.isBehind, context.clock.nanoTime());
        }
    }

    /** Sets whether delivery is stalled until an ack arrives. */
    void stalled(boolean isStalled) {
        stalled = isStalled;
    }

    private void ring() {
        check(false, context.clock.nanoTime());
    }

    private long check(boolean drained, long nowNanos) {
        return check(drained ? request -> true : request -> false, nowNanos);
    }

    /**
     * Terminates the requests that have expired or lost their client, and sends heartbeats.
     *
     * @param drained whether there is nothing to deliver to a request
     * @return how many messages the remaining requests still expect, without those that wait for their client
     */
    private long check(Predicate<PullRequest> drained, long nowNanos) {
        lastCheckNanos = nowNanos;
        long asked = 0;
        PullRequest next;
        for (PullRequest request = ring.head(); request != null; request = next) {
            next = request.next;
            if (request.isExpired(nowNanos)) {
                expire(request, nowNanos);
            } else if (request.asked.noWait && isOver(request, drained.test(request), nowNanos)) {
                ring.remove(request);
                reportDenial(request);
                statuses.send(request.reply, "404 No Messages");
            } else if (request.hasImporterLeft()
                    || !context.host.publisher().hasInterest(request.reply, 0, request.reply.length)) {
                ring.remove(request);
            } else {
                asked += request.isBehind ? 0 : request.messagesLeft;
                if (isHeartbeatDue(request, nowNanos)) {
                    statuses.heartbeat(
                            request.reply,
                            context.state.deliveredConsumer(),
                            context.cursor.position() - 1,
                            new byte[0]);
                    request.heartbeatNanos = nowNanos + request.asked.heartbeatNanos;
                }
                setAlarm(request);
            }
        }
        return asked;
    }

    /** Whether a no-wait request is finished: no message is available, or none may follow those it has received and its heartbeat is due. */
    private boolean isOver(PullRequest request, boolean drained, long nowNanos) {
        return drained && request.asked.expiresNanos == 0
                || request.delivered > 0 && (drained || stalled && isHeartbeatDue(request, nowNanos));
    }

    private static boolean isHeartbeatDue(PullRequest request, long nowNanos) {
        return request.hasHeartbeat() && request.heartbeatNanos - nowNanos <= 0;
    }

    /** A waiting request counts as activity until it expires. */
    private void expire(PullRequest request, long nowNanos) {
        lastActiveNanos = nowNanos;
        reportDenial(request);
        end(request, "408 Request Timeout");
    }

    private void end(PullRequest request, String line) {
        ring.remove(request);
        statuses.sendWithRest(request.reply, line, request.messagesLeft, request.bytesLeft);
    }

    /** Leaves the requests to the stream's next leader, except the no-wait ones that have their messages. */
    void handOver() {
        PullHandover handover = new PullHandover(context, statuses);
        for (PullRequest request : waiting()) {
            if (request.asked.noWait && request.delivered > 0) {
                end(request, "408 Request Timeout");
            } else {
                ring.remove(request);
                handover.passOn(request);
            }
        }
    }

    /** Terminates all requests because the consumer is gone. */
    void endAll(String line) {
        alarm.cancel();
        for (PullRequest request = ring.head(); request != null; request = ring.head()) {
            end(request, line);
        }
    }

    /** Like {@link #endAll}, without the headers for pending messages and bytes. */
    void endAllPlainly(String line) {
        alarm.cancel();
        for (PullRequest request = ring.head(); request != null; request = ring.head()) {
            ring.remove(request);
            statuses.send(request.reply, line);
        }
    }
}
