package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.stream.read.HeldGet;
import dev.natsbroker.broker.lane.Lane;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The streams of a group whose direct gets this server serves as a follower, and the state that their {@linkplain DirectGetSubscriber
 * subscribers} share. Owned by the group's lane; the public methods are thread-safe.
 */
public final class FollowerReads {

    private static final long HELD_BYTES_MAX = 16 << 20;

    /** Which direct gets the replica answers. */
    public enum Mode {
        /** None. */
        OFF,
        /** Those for which the leader has confirmed that the replica is recent enough. */
        CONFIRMED,
        /** All, from the state that the replica knows to be committed: there is no leader. */
        ALONE
    }

    /** A stream that allows direct gets, as the catalog has it. */
    record Offer(JetStreamAccount account, StreamConfig config, List<ReadIndex.Target> targets) {}

    private final Lane lane;
    private final ReadBarrier barrier;
    private final Supplier<@Nullable GroupStores> stores;
    private final Supplier<CompletableFuture<Void>> drain;
    private final Map<Long, Offer> offers = new LinkedHashMap<>();
    private final Map<ReadIndex.Target, DirectGetSubscriber> members = new LinkedHashMap<>();

    /** The subscribers that have withdrawn since the last drain began. */
    private final List<DirectGetSubscriber> leaving = new ArrayList<>();

    private CompletableFuture<Void> drained = CompletableFuture.completedFuture(null);
    private Mode mode = Mode.OFF;
    private long heldBytes;

    FollowerReads(
            Lane lane,
            ReadBarrier barrier,
            Supplier<@Nullable GroupStores> stores,
            Supplier<CompletableFuture<Void>> drain) {
        this.lane = lane;
        this.barrier = barrier;
        this.stores = stores;
        this.drain = drain;
    }

    /** Offers direct gets from the store numbered {@code copy}, the authoritative one of a stream with this current configuration. */
    public void offer(long copy, JetStreamAccount account, StreamConfig config) {
        List<ReadIndex.Target> targets = new ArrayList<>(1);
        if (config.allowDirect()) {
            targets.add(new ReadIndex.Target(copy, config.name()));
        }
        if (config.mirrorDirect() && config.mirror() != null && config.mirror().external() == null) {
            targets.add(new ReadIndex.Target(copy, config.mirror().name()));
        }
        lane.execute(() -> dismiss(offers.put(copy, new Offer(account, config, targets)), targets));
    }

    /** Reverses {@link #offer}. */
    public void retract(long copy) {
        lane.execute(() -> dismiss(offers.remove(copy), List.of()));
    }

    private void dismiss(@Nullable Offer former, List<ReadIndex.Target> staying) {
        if (former != null) {
            for (ReadIndex.Target target : former.targets) {
                DirectGetSubscriber member = staying.contains(target) ? null : members.remove(target);
                if (member != null) {
                    member.leave();
                }
            }
        }
    }

    /**
     * Joins and leaves queue groups as {@code wanted} says.
     *
     * @return completes when the leaving subscribers have forwarded their requests
     */
    public CompletableFuture<Void> review(Mode wanted) {
        return lane.submit(() -> {
            mode = wanted;
            members.values().forEach(mode == Mode.OFF ? DirectGetSubscriber::leave : DirectGetSubscriber::review);
            members.values().removeIf(DirectGetSubscriber::isGone);
            GroupStores loaded = stores.get();
            if (mode != Mode.OFF && loaded != null) {
                offers.values().forEach(offer -> join(loaded, offer));
            }
            return drained;
        });
    }

    private void join(GroupStores loaded, Offer offer) {
        for (ReadIndex.Target target : offer.targets) {
            StreamReplica copy = members.containsKey(target) ? null : loaded.copy(target.copy());
            if (copy != null && copy.stream() == null && copy.store().isComplete()) {
                DirectGetSubscriber member = new DirectGetSubscriber(this, target, loaded, copy, offer);
                members.put(target, member);
                await(member, 0);
            }
        }
    }

    /** A mirror without a leader falls behind its origin, and so answers only in its own name. */
    void await(DirectGetSubscriber member, long ticket) {
        if (mode != Mode.ALONE) {
            barrier.await(member, ticket);
        } else if (member.isForOrigin()) {
            member.leave();
        } else {
            member.passed(ticket);
        }
    }

    /** The current configuration of a stream while there is no leader, otherwise null. */
    @Nullable
    StreamConfig leaderlessConfigOf(ReadIndex.Target target) {
        Offer offer = mode == Mode.ALONE ? offers.get(target.copy()) : null;
        return offer == null ? null : offer.config();
    }

    /** A store that throws has already notified its replica, and must not abort the other requests. */
    void answer(HeldGet request) {
        lane.runSafely(request::answer);
    }

    /** Returns whether there is capacity to queue a request. */
    boolean reserve(HeldGet request) {
        boolean fits = heldBytes + request.memoryBytes() <= HELD_BYTES_MAX;
        heldBytes += fits ? request.memoryBytes() : 0;
        return fits;
    }

    void free(HeldGet request) {
        heldBytes -= request.memoryBytes();
    }

    /** One drain at a time, shared by all subscribers that withdrew before it: thousands may leave together. */
    void closeWhenDrained(DirectGetSubscriber member) {
        leaving.add(member);
        if (leaving.size() == 1) {
            drained = drained.thenComposeAsync(before -> drainLeaving(), lane);
        }
    }

    private CompletableFuture<Void> drainLeaving() {
        List<DirectGetSubscriber> withdrawn = List.copyOf(leaving);
        leaving.clear();
        return drain.get().thenRunAsync(() -> withdrawn.forEach(member -> lane.runSafely(member::close)), lane);
    }
}
