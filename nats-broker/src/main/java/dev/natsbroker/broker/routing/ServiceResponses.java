package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.subject.Matches;
import dev.natsbroker.broker.subject.ServerSubjects;
import dev.natsbroker.broker.trace.Trace;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Routes the responses of an account's services back to requesters in other accounts. A service replies to {@code _R_.<account>.<request>},
 * six random characters each, and the response is forwarded to the requester's reply subject. Thread-safe.
 */
public final class ServiceResponses implements AccountBridge {
    private static final String DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int[] VALUES =
            IntStream.range(0, 256).map(DIGITS::indexOf).toArray();
    private static final int BASE = DIGITS.length();
    private static final int ID_LENGTH = 6;
    /** The largest power of two below the number of possible IDs, so that generating a random ID needs no division. */
    private static final long IDS = Long.highestOneBit((long) Math.pow(BASE, ID_LENGTH));

    private static final String MARK = "_R_.";
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The length of the subjects that services reply to. */
    static final int SUBJECT_LENGTH = MARK.length() + ID_LENGTH + 1 + ID_LENGTH;

    /**
     * The response settings of a service.
     *
     * @param isSingle whether there is a single response; if not, an empty message ends the responses
     * @param thresholdNanos the maximum time until a response, or between two responses
     * @param allowsTrace whether the trace of a request continues into the account of the service
     */
    public record Terms(boolean isSingle, long thresholdNanos, boolean allowsTrace) {}

    /** Any number of servers may send trace events for a request, and all of them should do so promptly. */
    private static final Terms OF_REPORTS = new Terms(false, TimeUnit.SECONDS.toNanos(10), false);

    /** Schedules the check for a response timeout. */
    public interface Watch {
        /** Runs {@code task} at {@code dueNanos}, on a publishing thread whose router is passed to the task. */
        void at(long dueNanos, Consumer<Router> task);
    }

    private final Account account;
    private final BrokerClock clock;
    private final Watch overdue;
    private final byte[] start;
    private final AtomicBoolean listens = new AtomicBoolean();
    private final AtomicBoolean awaitsSweep = new AtomicBoolean();

    /** For the requests that come from no client of this server. */
    private final HeapBudget.Share ofOthers;

    private final OpenRequests open = new OpenRequests(IDS);
    private final Map<Terms, MeasuredRequests> measured = new ConcurrentHashMap<>();

    /**
     * Creates the response router of {@code account}.
     *
     * @param overdue reports measured requests that get no response
     */
    public ServiceResponses(Account account, BrokerClock clock, RandomGenerator random, Watch overdue) {
        this.account = account;
        this.ofOthers = account.heap().newShare();
        this.clock = clock;
        this.overdue = overdue;
        this.start = (MARK + "0".repeat(ID_LENGTH) + '.').getBytes(StandardCharsets.US_ASCII);
        writeId(random.nextLong(IDS), start, MARK.length());
    }

    /**
     * Whether a server awaits responses on a subject that has their prefix: this one, or one behind a route or gateway.
     * Leaf nodes do not count, since they could subscribe to any subject for that purpose. Allocates nothing if the matches are cached.
     */
    public static boolean areAwaitedOn(byte[] subject, int offset, int length, MatchCache matchCache) {
        Matches<Subscription> matches = matchCache.find(subject, offset, length).matches();
        for (int i = 0, n = matches.plainCount(); i < n; i++) {
            Subscription each = matches.plain(i);
            boolean isOfServer = each.sink() instanceof ServiceResponses
                    || (each.sink() instanceof LinkSink link
                            && link.kind() != ConnectionKind.LEAF
                            && each.origin() == null);
            if (isOfServer && namesOneServer(each.subject())) {
                return true;
            }
        }
        return false;
    }

    private static boolean namesOneServer(byte[] filter) {
        return filter.length > MARK.length() + 1
                && ServerSubjects.isServiceReply(filter, 0, filter.length)
                && filter[MARK.length()] != '*';
    }

    private static void writeId(long number, byte[] target, int offset) {
        long rest = number;
        for (int i = ID_LENGTH - 1; i >= 0; i--) {
            target[offset + i] = (byte) DIGITS.charAt((int) (rest % BASE));
            rest /= BASE;
        }
    }

    /** The request number encoded in a response subject; negative if there is none. */
    private long numberOf(byte[] subject, int offset, int length) {
        if (length != SUBJECT_LENGTH && length != MeasuredReplies.LENGTH) {
            return OpenRequests.NONE;
        }
        long number = 0;
        for (int i = start.length; i < SUBJECT_LENGTH; i++) {
            int digit = VALUES[subject[offset + i] & 0xff];
            if (digit < 0) {
                return OpenRequests.NONE;
            }
            number = number * BASE + digit;
        }
        return number;
    }

    /** Writes the {@link #SUBJECT_LENGTH} bytes of the subject that the service must reply to, and returns {@code target}. */
    byte[] subjectOf(long number, byte[] target) {
        System.arraycopy(start, 0, target, 0, start.length);
        writeId(number, target, start.length);
        return target;
    }

    /** Registers a request of {@code requester}, which has a reply subject, and returns its number. */
    long expect(
            Message request,
            Account requester,
            Terms terms,
            ServiceLatency.@Nullable Measurement measurement,
            Router router) {
        listen();
        long now = router.time().nanoTime(clock);
        long ofSlot = terms.isSingle() && measurement == null
                ? open.addToSlot(request, requester, terms, now, router.random())
                : OpenRequests.NONE;
        if (ofSlot >= 0) {
            return ofSlot;
        }
        OpenRequest added = new OpenRequest(requester, terms);
        added.measurement = measurement;
        added.replyTo(request.buffer(), request.replyOffset(), request.replyLength(), now);
        long number = add(added, request, router);
        if (measurement != null) {
            measuredOn(terms).add(added);
        }
        return number;
    }

    /** Where the unanswered requests of the sender of {@code request} are counted. */
    HeapBudget.Share shareOf(Message request) {
        return request.origin() instanceof HeapBudget.Requester client ? client.openRequests() : ofOthers;
    }

    private long add(OpenRequest added, Message request, Router router) {
        added.share = shareOf(request);
        long number = open.add(added, router.random());
        sweepLater();
        return number;
    }

    /** New requests remove overdue ones too, but a requester that is refused adds none. */
    private void sweepLater() {
        if (!awaitsSweep.get() && open.needsSweep() && !awaitsSweep.getAndSet(true)) {
            overdue.at(clock.nanoTime() + SWEEP_NANOS, router -> {
                open.sweep(clock.nanoTime());
                awaitsSweep.set(false);
                sweepLater();
            });
        }
    }

    private MeasuredRequests measuredOn(Terms terms) {
        return measured.computeIfAbsent(terms, key -> new MeasuredRequests(open, key.thresholdNanos(), clock, overdue));
    }

    /** Returns a subject in this account that forwards the trace events of a request to {@code destination} in the requester's account. */
    String expectReports(Message request, byte[] destination, Account requester, Router router) {
        listen();
        OpenRequest added = new OpenRequest(requester, OF_REPORTS);
        added.replyTo(destination, 0, destination.length, clock.nanoTime());
        return new String(subjectOf(add(added, request, router), new byte[SUBJECT_LENGTH]), StandardCharsets.US_ASCII);
    }

    private void listen() {
        if (!listens.get() && !listens.getAndSet(true)) {
            byte[] all = Arrays.copyOf(start, start.length + 1);
            all[start.length] = '>';
            account.interest().add(new Subscription(this, all, null, new byte[] {'r'}));
        }
    }

    /** The requester that awaits responses to {@code reply}; null if no such request is open. */
    @Nullable
    RequesterInterest requesterOf(byte[] reply, Router router) {
        long number = numberOf(reply, 0, reply.length);
        OpenRequest request = number < 0 ? null : open.take(number);
        if (request == null) {
            return null;
        }
        try {
            Account requester = request.requester.get();
            return requester == null
                    ? null
                    : new RequesterInterest(
                            Arrays.copyOf(request.reply, request.replyLength), router.cacheOf(requester));
        } finally {
            open.release(number, request, false);
        }
    }

    /** Discards a request that no receiver accepted. */
    void forget(long number) {
        OpenRequest request = open.take(number);
        if (request == null) {
            return;
        }
        if (request.measurement != null) {
            measuredOn(request.terms).remove(request);
        }
        open.release(number, request, true);
    }

    @Override
    public int cross(Message response, MessageSource source, Router router, @Nullable Trace trace) {
        long number = numberOf(response.subjectBuffer(), response.subjectOffset(), response.subjectLength());
        OpenRequest request = number < 0 || !router.hops().mayBegin() ? null : open.take(number);
        if (request == null) {
            return 0;
        }
        long now = router.time().nanoTime(clock);
        Account requester = request.isOverdue(now) ? null : request.requester.get();
        if (requester != null && trace != null) {
            trace.imported(requester.name(), response, Arrays.copyOf(request.reply, request.replyLength));
        }
        if (requester == null || (trace != null && trace.isOnly())) {
            open.release(number, request, false);
            return 0;
        }
        if (!request.terms.isSingle()) {
            request.lastNanos.setRelease(now);
        }
        return respond(
                trace == null ? response : TracedDelivery.disabled(response),
                source,
                number,
                request,
                requester,
                router);
    }

    private int respond(
            Message response,
            MessageSource source,
            long number,
            OpenRequest request,
            Account requester,
            Router router) {
        ServiceLatency.Measurement measurement = request.measurement;
        boolean isLast = request.terms.isSingle() || response.bodyLength() == 0;
        AccountHops.Crossing crossing = router.hops().begin(requester.name());
        try {
            int length = request.replyLength;
            byte[] inbox = crossing.keepSubject(request.reply, length);
            if (!open.release(number, request, isLast)) {
                return 0; // another thread completed it first
            }
            if (measurement != null && isLast) {
                measuredOn(request.terms).remove(request);
                measurement.answered(response, source, router);
            }
            return publishTo(inbox, length, response, router.cacheOf(requester), router);
        } finally {
            router.hops().end();
        }
    }

    /** A response changes only its subject, so it is not copied. */
    private static int publishTo(byte[] inbox, int length, Message response, MatchCache matchCache, Router router) {
        byte[] own = response.subjectBuffer();
        int ownOffset = response.subjectOffset();
        int ownLength = response.subjectLength();
        MessageSender responder = response.origin();
        response.reroute(inbox, 0, length);
        // The requester controls the reply subject, so a service on that subject must not see the responder as its
        // client.
        response.origin(null);
        try {
            return router.publish(
                    matchCache.account().withoutClaimedSender(response), matchCache, MessageSource.SERVICE_IMPORT);
        } finally {
            response.reroute(own, ownOffset, ownLength);
            response.origin(responder);
        }
    }
}
