package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.stream.ReplicaReader;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.jetstream.stream.read.HeldGet;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A follower's membership in the queue group for one stream's direct gets, with its pending requests. It joins once, and leaves at the first
 * request that it cannot answer. Owned by the group's lane.
 */
final class DirectGetSubscriber implements ReadBarrier.Waiting {

    private enum Phase {
        /** Waits at the read barrier like a request: a follower that cannot pass it must not attract requests. */
        JOINING,
        JOINED,
        /** Other servers send no more requests, but some may be in flight. */
        LEAVING,
        GONE
    }

    private final FollowerReads reads;
    private final ReadIndex.Target target;
    private final GroupStores stores;
    private final StreamReplica copy;
    private final ReplicaReader reader;
    private final Deque<HeldGet> held = new ArrayDeque<>(2);
    private Phase phase = Phase.JOINING;

    /** The number of requests that are no longer pending. A request's ticket is its number, from 1; joining has ticket 0. */
    private long taken;

    DirectGetSubscriber(
            FollowerReads reads,
            ReadIndex.Target target,
            GroupStores stores,
            StreamReplica copy,
            FollowerReads.Offer offer) {
        this.reads = reads;
        this.target = target;
        this.stores = stores;
        this.copy = copy;
        this.reader = copy.newReader(offer.account(), offer.config(), this::hold);
    }

    private void hold(HeldGet request) {
        review();
        if (phase == Phase.GONE) {
            request.passOn();
        } else if (!reads.reserve(request)) {
            request.reject();
        } else {
            held.add(request);
            if (phase == Phase.JOINED) {
                reads.await(this, taken + held.size());
            }
        }
    }

    @Override
    public ReadIndex.Target target() {
        return target;
    }

    @Override
    public boolean insists() {
        return phase == Phase.JOINED;
    }

    @Override
    public void passed(long ticket) {
        review();
        if (!stores.isReadable()) {
            leave();
        } else if (phase == Phase.JOINING) {
            phase = Phase.JOINED;
            reader.answerFor(target.name());
        }
        reader.withholdExpired(reads.leaderlessConfigOf(target));
        while (phase == Phase.JOINED && taken < ticket) {
            reads.answer(takeOldest());
        }
    }

    @Override
    public void failed(long ticket) {
        if (phase == Phase.JOINING || taken < ticket) {
            leave();
        }
    }

    private HeldGet takeOldest() {
        HeldGet oldest = held.remove();
        taken++;
        reads.free(oldest);
        return oldest;
    }

    /** Leaves if the store has gone, or the stream has begun to run here. */
    void review() {
        Stream running = copy.stream();
        if (running != null && running.answersDirectGetsOf(target.name())) {
            close(); // the stream receives the in-flight requests
        } else if (running != null || !reader.isActive()) {
            leave();
        }
    }

    boolean isForOrigin() {
        return !target.name().equals(copy.name());
    }

    boolean isGone() {
        return phase == Phase.GONE;
    }

    /** Leaves the queue group without losing a request. */
    void leave() {
        if (phase == Phase.JOINING) {
            phase = Phase.GONE;
        } else if (phase == Phase.JOINED) {
            phase = Phase.LEAVING;
            reader.withdraw();
            reads.closeWhenDrained(this);
        }
    }

    /** Requests are forwarded only now, when they cannot come back to this member. */
    void close() {
        phase = Phase.GONE;
        reader.close();
        while (!held.isEmpty()) {
            takeOldest().passOn();
        }
    }
}
