package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Matches;
import dev.natsbroker.broker.subject.SystemQueue;
import dev.natsbroker.broker.trace.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages that come from other servers, or go to other servers and accounts. Each server gets a message once, with the names of
 * the queue groups that it has to serve.
 *
 * <p>A queue group is served by a member that is as near as possible: see {@link #distance}. Among members of the same distance the choice
 * is random, and a server counts as many times as it has members. Owned by the thread of its router.
 */
final class RemoteDelivery {
    /** The distance of the nearest other cluster. */
    private static final int OTHER_CLUSTER = 4;
    /** Farther than any member that may be chosen: of more other clusters, the last ones count as equally far. */
    private static final int OUT_OF_REACH = OTHER_CLUSTER + 8;

    /** A server that gets the message, and what it has to do with it. */
    private static final class Departure {
        private @Nullable LinkSink link;
        private final QueueNames queues = new QueueNames();
    }

    private final Router router;
    private final DeliveryBatch batch;
    private final RandomGenerator random;
    /** Used again for each message; {@link #used} of them are in use. */
    private final List<Departure> departures = new ArrayList<>();

    private final QueueNames noQueues = new QueueNames();

    private int used;
    private int taken;

    /** Stands between the present message and its receivers, if it is traced. */
    private @Nullable TracedDelivery traced;

    RemoteDelivery(Router router, DeliveryBatch batch, RandomGenerator random) {
        this.router = router;
        this.batch = batch;
        this.random = random;
    }

    /**
     * Delivers to all {@code matches} that may receive from {@code source}.
     *
     * @return how many receivers took the message; another server counts as one
     */
    int deliver(Message message, Matches<Subscription> matches, MessageSource source, @Nullable TracedDelivery tracer) {
        taken = 0;
        if (traced != null || tracer != null) { // storing a reference costs the collector's mark
            traced = tracer;
        }
        for (int i = 0, n = source.isForGroupsOnly() ? 0 : matches.plainCount(); i < n; i++) {
            offerPlain(message, matches.plain(i), source);
            batch.flushIfWide();
        }

        for (int g = 0, n = matches.groupCount(); g < n; g++) {
            if (source.isFor(matches.queue(g))) {
                offerToGroup(message, matches, g, source);
            }
        }
        depart(message, source);
        int takenHere = taken;
        return takenHere + cross(message, matches, source, tracer == null ? null : tracer.trace());
    }

    /** The same without a trace. If only one other server or account listens, there is nothing to choose or to collect. */
    int deliver(Message message, Receivers receivers, MessageSource source) {
        AccountBridge bridge = receivers.onlyBridge();
        if (bridge != null) {
            return bridge.cross(message, source, router, null);
        }
        LinkSink link = receivers.onlyLink();
        if (link == null) {
            return deliver(message, receivers.matches(), source, null);
        }
        boolean isTaken = link != source.skipped()
                && link.takesFrom(source, false)
                && link.forward(message, source, noQueues, batch);
        batch.flushIfWide();
        return isTaken ? 1 : 0;
    }

    /** Takes the message into other accounts. Last, because it may come back here there. */
    private int cross(Message message, Matches<Subscription> matches, MessageSource source, @Nullable Trace trace) {
        int takenThere = 0;
        for (int i = 0, n = source.isForGroupsOnly() ? 0 : matches.plainCount(); i < n; i++) {
            if (matches.plain(i).sink() instanceof AccountBridge bridge) {
                takenThere += bridge.cross(message, source, router, trace);
            }
        }
        return takenThere;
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
        } else if (link.takesFrom(source, false)) {
            departureTo(link);
        }
    }

    /** What one tenant asks of a service is not for the others, even if the account of the service exports that subject as a stream. */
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

    /** Asks members until one takes the message, the nearest first; another server is not asked but always takes it. */
    private void offerToGroup(Message message, Matches<Subscription> matches, int group, MessageSource source) {
        if (matches.groupSize(group) == 1) {
            Subscription only = matches.member(group, 0);
            if (distance(only, source) < OUT_OF_REACH) {
                offerMember(message, only, matches.queue(group));
            }
            return;
        }
        boolean isServed = SystemQueue.isNamedBy(matches.queue(group)) && offerHere(message, matches, group, source);
        for (int distance = 0; distance < OUT_OF_REACH && !isServed; distance++) {
            int weight = weightAt(distance, matches, group, source);
            isServed = weight > 0 && offerAt(distance, weight, message, matches, group, source);
        }
    }

    /** A replica on this server saves a hop, and answers while another server hangs. */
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

    private static int weightAt(int distance, Matches<Subscription> matches, int group, MessageSource source) {
        int weight = 0;
        for (int i = 0, n = matches.groupSize(group); i < n; i++) {
            Subscription member = matches.member(group, i);
            if (distance(member, source) == distance) {
                weight += member.weight();
            }
        }
        return weight;
    }

    private boolean offerAt(
            int distance, int weight, Message message, Matches<Subscription> matches, int group, MessageSource source) {
        int size = matches.groupSize(group);
        int drawn = random.nextInt(weight);
        int first = 0;
        for (int i = 0; i < size && drawn >= 0; i++) {
            Subscription member = matches.member(group, i);
            if (distance(member, source) == distance) {
                drawn -= member.weight();
                first = i;
            }
        }
        for (int i = 0; i < size; i++) {
            Subscription member = matches.member(group, (first + i) % size);
            if (distance(member, source) == distance
                    && isReachable(member, message)
                    && offerMember(message, member, matches.queue(group))) {
                return true;
            }
        }
        return false;
    }

    /** A server that may not have the message would take the turn of the whole group. */
    private static boolean isReachable(Subscription member, Message message) {
        return !(member.sink() instanceof LinkSink link) || link.denialOf(message) == null;
    }

    private boolean offerMember(Message message, Subscription member, byte[] queue) {
        if (!(member.sink() instanceof LinkSink link)) {
            return offer(message, member);
        }
        boolean isServed = link.servesQueue(message, queue, batch);
        if (isServed) {
            departureTo(link).queues.add(queue);
        }
        return isServed;
    }

    /**
     * How far a member of a queue group is from the publisher. For a client of this server: the clients of the cluster, then leaf nodes,
     * then other clusters. For a message that another server has sent to the group here: this server's own clients, then leaf nodes, then
     * other routes, in case that the member left meanwhile.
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
        if (!link.takesFrom(source, directed)) {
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

    /** Sends the message to each server that has to get it. */
    private void depart(Message message, MessageSource source) {
        for (int i = 0; i < used; i++) {
            Departure departure = departures.get(i);
            LinkSink link = departure.link;
            if (link != null && forward(message, source, link, departure.queues)) {
                taken++;
            }
            departure.link = null;
            departure.queues.clear();
        }
        used = 0;
    }

    private boolean forward(Message message, MessageSource source, LinkSink link, QueueNames queues) {
        return traced == null ? link.forward(message, source, queues, batch) : traced.forward(message, link, queues);
    }
}
