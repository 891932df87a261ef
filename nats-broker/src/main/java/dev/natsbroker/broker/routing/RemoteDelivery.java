package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.DeliveryDenial;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.Origins;
import dev.natsbroker.broker.message.PartitionGroups;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.QueueRetry;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.SuccessorMarks;
import dev.natsbroker.broker.subject.Matches;
import dev.natsbroker.broker.subject.SystemQueue;
import dev.natsbroker.broker.trace.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages that come from other servers, or go to other servers and accounts. Each server gets a message once, with the names of the
 * queue groups that it must deliver to.
 *
 * <p>The nearest member of a queue group is preferred: see {@link #distance}. Among members of the same distance the choice is random, and a
 * server is weighted by its number of members. Owned by the thread of its router.
 */
final class RemoteDelivery {
    /** The distance of the nearest other cluster. */
    private static final int OTHER_CLUSTER = 4;
    /** Greater than the distance of any eligible member; if there are more remote clusters, the farthest ones share one distance. */
    private static final int OUT_OF_REACH = OTHER_CLUSTER + 8;

    /** A destination server, and the deliveries that it must make. */
    private static final class Departure {
        private @Nullable LinkSink link;
        private final QueueNames queues = new QueueNames();
    }

    private final Router router;
    private final DeliveryBatch batch;
    private final RandomGenerator random;
    private final RetryChoice retries;
    private final PartitionDelivery partitions;
    /** Reused for each message; the first {@link #used} elements are in use. */
    private final List<Departure> departures = new ArrayList<>();

    /** The members of the current queue group that have no room for a consumer's message. */
    private final List<Subscription> passedOver = new ArrayList<>();

    private final QueueNames noQueues = new QueueNames();

    private int used;
    private int taken;

    /** Intercepts the deliveries of the current message if it is traced. */
    private @Nullable TracedDelivery traced;

    RemoteDelivery(Router router, DeliveryBatch batch, RandomGenerator random) {
        this.router = router;
        this.batch = batch;
        this.random = random;
        this.partitions = new PartitionDelivery(router);
        this.retries = new RetryChoice(batch, random);
    }

    /**
     * Delivers to all {@code receivers} that may receive from {@code source}.
     *
     * @return how many receivers accepted the message; another server counts as one
     */
    int deliver(
            Message message,
            Receivers receivers,
            Account account,
            MessageSource source,
            @Nullable TracedDelivery tracer) {
        Matches<Subscription> matches = receivers.matches();
        List<PartitionGroup> partitioned = receivers.partitioned();
        SuccessorMarks marks = marksOf(message, matches, source);
        int routed = 0;
        // These come first, because the way to a partition may reenter this object.
        for (int i = 0; i < partitioned.size(); i++) {
            PartitionGroup group = partitioned.get(i);
            PartitionSink local = group.local;
            if (group.hasRepublished(message, source)) {
                marks = group.mark.and(marks);
            } else if (local != null && group.isMeantBy(message, source) && local.takes(message)) {
                marks = group.mark.and(marks);
                routed += partitions.deliver(message, local, group.imported, source, tracer) ? 1 : 0;
            }
        }
        taken = routed;
        if (traced != null || tracer != null) { // storing a reference incurs a GC write barrier
            traced = tracer;
        }
        for (int i = 0; i < partitioned.size(); i++) {
            marks = leaveToOtherServer(message, matches, partitioned.get(i), account, source, marks);
        }
        for (int i = 0, n = source.isForGroupsOnly() ? 0 : matches.plainCount(); i < n; i++) {
            if (marks == null) {
                offerPlain(message, matches.plain(i), source);
            } else {
                offerMarked(message, matches.plain(i), source, marks);
            }
            batch.flushIfWide();
        }

        for (int g = 0, n = matches.groupCount(); g < n; g++) {
            if (source.isFor(matches.queue(g))
                    && (partitioned.isEmpty() || !PartitionGroups.contain(matches.queue(g)))) {
                serveGroup(message, matches, g, source);
            }
        }
        depart(message, source, marks);
        int takenHere = taken;
        return takenHere + cross(message, matches, source, tracer == null ? null : tracer.trace());
    }

    /** Delivers without tracing, with a fast path if the only receiver is one other server or account. */
    int deliver(Message message, Receivers receivers, Account account, MessageSource source) {
        AccountBridge bridge = receivers.onlyBridge();
        if (bridge != null) {
            return bridge.cross(message, source, router, null);
        }
        LinkSink link = receivers.onlyLink();
        if (link == null || (message.isShownAsAnother() && link.kind() == ConnectionKind.LEAF)) {
            return deliver(message, receivers, account, source, null);
        }
        boolean isTaken = link != source.skipped()
                && link.takesFrom(source, false)
                && link.forward(message, source, noQueues, batch);
        batch.flushIfWide();
        return isTaken ? 1 : 0;
    }

    /**
     * Has another server find the partition, if this one cannot. It is always the same one, which keeps the order. A server that is about to
     * join the group uses no other, for the same reason: until then, the stream without partitions still takes its publishes.
     *
     * @return the marks of the message
     */
    private @Nullable SuccessorMarks leaveToOtherServer(
            Message message,
            Matches<Subscription> matches,
            PartitionGroup group,
            Account account,
            MessageSource source,
            @Nullable SuccessorMarks marks) {
        if (group.local != null
                || !group.isMeantBy(message, source)
                || group.hasRepublished(message, source)
                || (account.joinsPartitionGroup(group.queue) && !group.mark.areAmong(marks))) {
            return marks;
        }
        if (account.joinsPartitionGroup(group.queue) && isOnlyWayToStream(message, matches, account, source)) {
            return group.mark.removedFrom(marks);
        }
        for (int distance = 0; distance < OUT_OF_REACH; distance++) {
            for (int i = 0, n = matches.groupSize(group.index); i < n; i++) {
                Subscription member = matches.member(group.index, i);
                if (member.sink() instanceof LinkSink link
                        && isCandidate(member, distance, message, source)
                        && offerMember(message, member, matches, group.index, source)) {
                    // Behind a leaf node connection, one server gets the only copy, and marks those that it makes.
                    return link.kind() == ConnectionKind.LEAF || member.origin() != null
                            ? marks
                            : group.mark.and(marks);
                }
            }
        }
        return marks;
    }

    /** Whether a stream that this server knows gets a publish of another cluster from here, and so cannot have got a marked copy. */
    private static boolean isOnlyWayToStream(
            Message message, Matches<Subscription> matches, Account account, MessageSource source) {
        return source.kind() == ConnectionKind.GATEWAY
                && !source.isForGroupsOnly()
                && account.captured().match(message.subjectBuffer(), message.subjectOffset(), message.subjectLength())
                && IntStream.range(0, matches.plainCount())
                        .noneMatch(i -> matches.plain(i).sink() instanceof LinkSink link
                                && link.kind() == ConnectionKind.GATEWAY);
    }

    /** Forwards the message to other accounts. Must come last, because publishing there may reenter this object. */
    private int cross(Message message, Matches<Subscription> matches, MessageSource source, @Nullable Trace trace) {
        int takenThere = 0;
        for (int i = 0, n = matches.plainCount(); i < n; i++) {
            // The service imports of a leaf node cluster are a queue group to its hub.
            if (matches.plain(i).sink() instanceof AccountBridge bridge
                    && (!source.isForGroupsOnly() || bridge.isServiceImport())) {
                takenThere += bridge.cross(message, source, router, trace);
            }
        }
        return takenThere;
    }

    /** The marks that a message has arrived with, and those of the successors that it is about to be sent to; null if there are none. */
    private static @Nullable SuccessorMarks marksOf(
            Message message, Matches<Subscription> matches, MessageSource source) {
        SuccessorMarks marks = SuccessorMarks.of(source);
        for (int g = 0, n = matches.groupCount(); g < n; g++) {
            byte[] group = matches.queue(g);
            if (SuccessorMarks.isGroup(group)
                    && SuccessorMarks.areMadeHere(group, source)
                    && reachesMember(message, matches, g, source)) {
                marks = SuccessorMarks.adding(marks, group);
            }
        }
        return marks;
    }

    private static boolean reachesMember(
            Message message, Matches<Subscription> matches, int group, MessageSource source) {
        return IntStream.range(0, OUT_OF_REACH)
                .anyMatch(distance -> weightAt(distance, message, matches, group, source) > 0);
    }

    private void offerMarked(Message message, Subscription subscription, MessageSource source, SuccessorMarks marks) {
        batch.marks(marks);
        try {
            offerPlain(message, subscription, source);
        } finally {
            batch.marks(null);
        }
    }

    private void offerPlain(Message message, Subscription subscription, MessageSource source) {
        MessageSink sink = subscription.sink();
        if (sink == source.skipped() || sink instanceof AccountBridge) {
            if (traced != null) {
                traced.skipped(subscription);
            }
            return;
        }
        if (isKeptFrom(sink, source)) {
            return;
        }
        if (!(sink instanceof LinkSink link)) {
            offer(message, subscription);
        } else if (link.takesFrom(source, false) && !withholds(link, message, subscription)) {
            departureTo(link);
        }
    }

    private boolean withholds(LinkSink link, Message message, Subscription subscription) {
        boolean isDenied = message.isShownAsAnother() && link.denies(message, subscription);
        if (isDenied && subscription.isAddressee()) {
            batch.denied();
            link.reportDenial(message);
        }
        return isDenied;
    }

    /** One tenant's service requests must not reach other tenants, even if the service's account exports that subject as a stream. */
    private static boolean isKeptFrom(MessageSink sink, MessageSource source) {
        return source == MessageSource.SERVICE_IMPORT && Receivers.isOfImporter(sink);
    }

    private boolean offer(Message message, Subscription subscription) {
        boolean isTaken = traced == null
                ? subscription.sink().deliver(message, subscription, batch)
                : traced.offer(message, subscription);
        taken += isTaken ? 1 : 0;
        return isTaken;
    }

    /** A consumer's message that is denied here is not retried, because its consumer is told of the denial. */
    private void serveGroup(Message message, Matches<Subscription> matches, int group, MessageSource source) {
        long denials = batch.denials();
        if (offerToGroup(message, matches, group, source) || (batch.denials() != denials && message.awaitsAck())) {
            return;
        }
        LinkSink link = retries.linkFor(message, matches, group, source);
        if (link == null) {
            offerTooLarge(message, matches, group, source);
        } else {
            departureTo(link).queues.add(matches.queue(group));
        }
    }

    /** Offers the message to the members, nearest first, until one accepts it; a remote server always accepts. */
    private boolean offerToGroup(Message message, Matches<Subscription> matches, int group, MessageSource source) {
        if (matches.groupSize(group) == 1) {
            Subscription only = matches.member(group, 0);
            return distance(only, source) < OUT_OF_REACH && offerMember(message, only, matches, group, source);
        }
        boolean isServed = SystemQueue.isNamedBy(matches.queue(group)) && offerHere(message, matches, group, source);
        for (int distance = 0; distance < OUT_OF_REACH && !isServed; distance++) {
            long weight = weightAt(distance, message, matches, group, source);
            isServed = weight > 0 && offerAt(distance, weight, message, matches, group, source);
        }
        isServed = isServed || offerWithoutRoom(message);
        passedOver.clear();
        return isServed;
    }

    /** The clients that were passed over because they are behind still come before losing the message. */
    private boolean offerWithoutRoom(Message message) {
        int count = passedOver.size();
        int first = count == 0 ? 0 : random.nextInt(count);
        boolean isServed = false;
        for (int i = 0; i < count && !isServed; i++) {
            isServed = offer(message, passedOver.get((first + i) % count));
        }
        return isServed;
    }

    /** If the message is too large for the links of all members, one of them gets it nevertheless, to report that. */
    private void offerTooLarge(Message message, Matches<Subscription> matches, int group, MessageSource source) {
        for (int i = 0, n = matches.groupSize(group); i < n; i++) {
            Subscription member = matches.member(group, i);
            if (member.sink() instanceof LinkSink link
                    && distance(member, source) < OUT_OF_REACH
                    && link.denialOf(message) == DeliveryDenial.TOO_LARGE
                    && offerMember(message, member, matches, group, source)) {
                return;
            }
        }
    }

    /** A replica on this server saves a hop, and responds even if another server hangs. */
    private boolean offerHere(Message message, Matches<Subscription> matches, int group, MessageSource source) {
        int size = matches.groupSize(group);
        int first = random.nextInt(size);
        for (int i = 0; i < size; i++) {
            Subscription member = matches.member(group, (first + i) % size);
            if (member.isOfReceiver() && distance(member, source) == 0 && offer(message, member)) {
                return true;
            }
        }
        return false;
    }

    private static long weightAt(
            int distance, Message message, Matches<Subscription> matches, int group, MessageSource source) {
        long weight = 0;
        for (int i = 0, n = matches.groupSize(group); i < n; i++) {
            Subscription member = matches.member(group, i);
            if (isCandidate(member, distance, message, source)) {
                weight += member.weight();
            }
        }
        return weight;
    }

    private boolean offerAt(
            int distance,
            long weight,
            Message message,
            Matches<Subscription> matches,
            int group,
            MessageSource source) {
        int size = matches.groupSize(group);
        long drawn = random.nextLong(weight);
        int first = 0;
        for (int i = 0; i < size && drawn >= 0; i++) {
            Subscription member = matches.member(group, i);
            if (isCandidate(member, distance, message, source)) {
                drawn -= member.weight();
                first = i;
            }
        }
        for (int i = 0; i < size; i++) {
            Subscription member = matches.member(group, (first + i) % size);
            if (!isCandidate(member, distance, message, source)) {
                continue;
            }
            if (member.lacksRoomFor(message, batch)) {
                passedOver.add(member);
            } else if (offerMember(message, member, matches, group, source)) {
                return true;
            }
        }
        return false;
    }

    /** Choosing a server that is not permitted to receive the message would lose it for the whole group. */
    private static boolean isCandidate(Subscription member, int distance, Message message, MessageSource source) {
        return distance(member, source) == distance
                && (!(member.sink() instanceof LinkSink link) || link.denialOf(message) == null);
    }

    private boolean offerMember(
            Message message, Subscription member, Matches<Subscription> matches, int group, MessageSource source) {
        if (!(member.sink() instanceof LinkSink link)) {
            return offer(message, member);
        }
        byte[] queue = matches.queue(group);
        boolean isServed = link.servesQueue(message, queue, batch)
                && !withholds(link, message, member)
                && !(wouldRepeat(link, matches, source) && hasClientInCluster(matches, group, source));
        if (isServed) {
            departureTo(link).queues.add(queue);
        }
        return isServed;
    }

    /** Whether the remote server would give a retry to plain subscriptions, which have the message already. */
    private static boolean wouldRepeat(LinkSink link, Matches<Subscription> matches, MessageSource source) {
        if (source.isForGroupsOnly() && link.queueRetry() == QueueRetry.UNKNOWN) {
            for (int i = 0, n = matches.plainCount(); i < n; i++) {
                if (link.equals(matches.plain(i).sink())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Without such a member, a repeat is better than a loss for the group. */
    private static boolean hasClientInCluster(Matches<Subscription> matches, int group, MessageSource source) {
        for (int i = 0, n = matches.groupSize(group); i < n; i++) {
            Subscription member = matches.member(group, i);
            if (member.sink() instanceof LinkSink link
                    && link.kind() == ConnectionKind.ROUTE
                    && member.origin() == null
                    && distance(member, source) < OUT_OF_REACH) {
                return true;
            }
        }
        return false;
    }

    /**
     * The distance of a queue group member from the publisher. For a message from a local client, the order is clients of the cluster, leaf
     * nodes, other clusters. For a message that another server sent to the group here, it is local clients, leaf nodes, then other routes, in
     * case the local member has unsubscribed in the meantime.
     */
    private static int distance(Subscription member, MessageSource source) {
        MessageSink sink = member.sink();
        if (sink == source.skipped() || member.isClosed() || isKeptFrom(sink, source)) {
            return OUT_OF_REACH;
        }
        if (!(sink instanceof LinkSink link)) {
            return 0;
        }
        boolean directed = source.queues() != null;
        if (Origins.keepApart(member, source) || !link.takesFrom(source, true)) {
            return OUT_OF_REACH;
        }
        return switch (link.kind()) {
            case LEAF -> 1;
            case ROUTE -> (directed ? 2 : 0) + (member.origin() != null ? 1 : 0);
            case GATEWAY -> Math.min(OTHER_CLUSTER + link.rank(), OUT_OF_REACH - 1);
            case CLIENT, SYSTEM -> 0;
        };
    }

    private Departure departureTo(LinkSink link) {
        for (int i = 0; i < used; i++) {
            if (link.equals(departures.get(i).link)) {
                return departures.get(i);
            }
        }
        if (used == departures.size()) {
            departures.add(new Departure());
        }
        Departure added = departures.get(used++);
        added.link = link;
        return added;
    }

    /** Sends the message to each destination server. */
    private void depart(Message message, MessageSource source, @Nullable SuccessorMarks marks) {
        for (int i = 0; i < used; i++) {
            Departure departure = departures.get(i);
            LinkSink link = departure.link;
            if (marks != null) {
                marks.addTo(departure.queues);
            }
            if (link != null && forward(message, source, link, departure.queues)) {
                taken++;
            }
            departure.link = null;
            departure.queues.clear();
        }
        used = 0;
    }

    private static boolean isForGroupsOnly(LinkSink link, MessageSource source) {
        return source.isForGroupsOnly() || link == source.skipped() || !link.takesFrom(source, false);
    }

    private boolean forward(Message message, MessageSource source, LinkSink link, QueueNames queues) {
        if (queues.count() > 0 && isForGroupsOnly(link, source)) {
            link.queueRetry().mark(queues, link.retryHopsAfter(source));
        }
        return traced == null ? link.forward(message, source, queues, batch) : traced.forward(message, link, queues);
    }
}
