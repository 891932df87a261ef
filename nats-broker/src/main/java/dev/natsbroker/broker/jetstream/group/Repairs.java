package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.replica.Replica;
import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import dev.natsbroker.broker.jetstream.store.StoreFullException;
import dev.natsbroker.broker.jetstream.store.file.RepairRequest;
import dev.natsbroker.broker.jetstream.store.file.StoreRepair;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.lane.Lane;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Repairs the stores of a group that are damaged or have skipped part of the log. They take turns, a batch at a time, so that a small store
 * does not wait for a large one. Data is declared lost only after every server has reported that it lacks it too. Owned by the group's lane,
 * except where noted.
 */
final class Repairs {
    private static final Duration RETRY = Duration.ofMillis(500);

    /** How long a page waits for this replica to apply the log as far as the page's source had. */
    private static final Duration LAG_MAX = Duration.ofSeconds(10);

    private record Turn(GroupStores.Member member, Round round) {}

    private final ReplicaContext context;
    private final Lane lane;
    private final Replica replica;
    private final GroupHost host;
    private final GroupStores stores;
    private final Retries attempts;
    private final RepairPages pages;
    private final RepairReport report;
    private final String group;
    private final Map<Long, GroupStores.Member> incomplete = new ConcurrentHashMap<>();
    private final Queue<Turn> waiting = new ArrayDeque<>();
    private final Set<CompletableFuture<?>> writing = new HashSet<>();

    /** The stores that were incomplete when the last checkpoint was captured, or have been since. */
    private final Set<Long> unsaved = new HashSet<>();

    private int running;
    private boolean isCheckpointDue;
    private boolean isClosed;

    Repairs(ReplicaContext context, Lane lane, Replica replica, GroupHost host, GroupStores stores) {
        this.context = context;
        this.lane = lane;
        this.replica = replica;
        this.host = host;
        this.stores = stores;
        this.group = replica.group();
        this.attempts = new Retries(context.clusterClock(), lane);
        this.pages = new RepairPages(context, lane, group);
        this.report = new RepairReport(context, group);
    }

    boolean isEmpty() {
        return incomplete.isEmpty();
    }

    /** How many messages each incomplete store lacks, by their numbers. Callable from any thread. */
    Map<Long, Long> missingMessages() {
        return incomplete.values().stream()
                .collect(Collectors.toMap(
                        GroupStores.Member::number,
                        member -> member.store().repair().missingMessages()));
    }

    /** See {@link RepairReport#problemOf}. */
    @Nullable
    String problemOf(long number) {
        return report.problemOf(number);
    }

    /** Starts to repair a store if it lacks anything. Its stream must not run meanwhile. */
    void review(GroupStores.Member member) {
        report.findings(member);
        if (!member.store().isComplete() && incomplete.put(member.number(), member) == null) {
            if (member.copy().entry() != null) {
                member.copy().stop();
                host.review(member.copy());
            }
            unsaved.add(member.number());
            report.progress(member, 0);
            lane.execute(() -> beginRound(member));
        }
    }

    /** Whether a store lacks nothing, and would not after a restart either. */
    boolean isSaved(long number) {
        return !unsaved.contains(number);
    }

    /** Called when a checkpoint is captured; the result has to run once that is durable. */
    Runnable capture() {
        List<Long> repaired = unsaved.stream()
                .filter(number -> !incomplete.containsKey(number))
                .toList();
        return () -> repaired.stream()
                .filter(number -> !incomplete.containsKey(number))
                .forEach(unsaved::remove);
    }

    /** Whether a checkpoint may begin. If not, nothing new is written before it has. */
    boolean allowsCheckpoint() {
        isCheckpointDue = !writing.isEmpty();
        return writing.isEmpty();
    }

    /** Completes when no file is being written any more. */
    CompletableFuture<Void> close() {
        isClosed = true;
        return CompletableFuture.allOf(writing.toArray(CompletableFuture[]::new));
    }

    /** Complete replicas first, and among them the followers, to spare the leader. */
    private void beginRound(GroupStores.Member member) {
        LivePeers livePeers = context.livePeers();
        String leader = replica.status().log().leader();
        List<String> servers = host.servers().stream()
                .filter(server ->
                        !server.equals(context.self()) && (livePeers.isOnline(server) || !host.isRemoved(server)))
                .sorted(Comparator.comparing((String server) ->
                                livePeers.progressOf(server, group).incomplete().containsKey(member.number()))
                        .thenComparing(server -> server.equals(leader))
                        .thenComparing(server -> server))
                .toList();
        waiting.add(new Turn(member, new Round(member.store().repair(), servers)));
        proceed();
    }

    private void proceed() {
        while (!isClosed && running < RepairPages.STORES_AT_ONCE && !waiting.isEmpty()) {
            Turn turn = waiting.remove();
            String server = turn.round.server();
            if (isGone(turn.member) || turn.member.store().isComplete()) {
                end(turn.member);
            } else if (server == null) {
                endRound(turn);
            } else {
                running++;
                Retries.guarded(() -> ask(server, turn))
                        .whenCompleteAsync((done, failure) -> ended(turn, failure), lane);
            }
        }
    }

    private boolean isGone(GroupStores.Member member) {
        return isClosed || stores.store(member.number()) != member.store();
    }

    private void ended(Turn turn, @Nullable Throwable failure) {
        running--;
        turn.member.store().repair().cancel();
        if (failure != null && !isClosed) {
            failed(turn.round, Retries.causeOf(failure));
        }
        report.tick(() ->
                missingMessages().values().stream().mapToLong(Long::longValue).sum());
        waiting.add(turn);
        proceed();
    }

    private void failed(Round round, Throwable cause) {
        if (cause instanceof JetStreamException) {
            round.skip("does not respond, or is not at the same log position");
        } else if (cause instanceof DiskFullException || cause instanceof StoreFullException) {
            awaitSpace(round);
        } else {
            round.skip("has sent data that could not be stored (" + cause + "): check this server's disk");
        }
    }

    /** A checkpoint deletes the files that the repair has made obsolete so far. */
    private void awaitSpace(Round round) {
        round.stop("space on this server's disk: purge or delete what is not needed, or make the disk larger");
        replica.requestCheckpoint();
    }

    private CompletableFuture<Void> ask(String server, Turn turn) {
        if (!context.livePeers().isOnline(server)) {
            turn.round.skip("is offline: start it, or remove it from the cluster if it is permanently lost");
        } else {
            RepairRequest request = turn.round.request(pages.bytesMax(server));
            if (request != null) {
                return fetch(server, turn, request);
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> fetch(String server, Turn turn, RepairRequest request) {
        if (request.part() == RepairPart.MESSAGES && stores.log().isFull()) {
            awaitSpace(turn.round); // the remaining space is reserved for the logs
            return CompletableFuture.completedFuture(null);
        }
        RepairPages.Transfer transfer = pages.open(server, turn.member.number(), stores.position(), request);
        return takeAll(turn, transfer).whenComplete((done, failure) -> transfer.close());
    }

    private CompletableFuture<Void> takeAll(Turn turn, RepairPages.Transfer transfer) {
        return transfer.nextBatch()
                .thenCompose(batch -> attempts.repeat(LAG_MAX, () -> tryToTake(turn, batch))
                        .thenCompose(taking -> taking)
                        .whenComplete((done, failure) -> pages.release(batch)))
                .thenCompose(taken -> transfer.hasNextBatch()
                                && !isGone(turn.member)
                                && !stores.log().isFull()
                        ? takeAll(turn, transfer)
                        : CompletableFuture.completedFuture(null));
    }

    /** Fails until the store has all that the pages know of, and no checkpoint runs. */
    private CompletableFuture<CompletableFuture<Void>> tryToTake(Turn turn, RepairPages.Batch batch) {
        if (isGone(turn.member)) {
            return CompletableFuture.completedFuture(CompletableFuture.completedFuture(null));
        }
        if (writing.isEmpty()) {
            isCheckpointDue = false;
        }
        if (!stores.hasApplied(batch.last().position()) || isCheckpointDue || replica.checkpointIfDue()) {
            return Retries.unavailable();
        }
        return CompletableFuture.completedFuture(Retries.guarded(() -> take(turn, batch)));
    }

    private CompletableFuture<Void> take(Turn turn, RepairPages.Batch batch) {
        RepairRequest request = batch.request();
        StoreRepair.Work work = turn.member.store().repair().begin(request, batch.pages());
        CompletableFuture<Void> written = request.part() == RepairPart.MESSAGES
                ? context.write(lane, work::write)
                : CompletableFuture.completedFuture(null);
        writing.add(written);
        return written.whenComplete((done, failure) -> writing.remove(written)).thenRun(() -> {
            if (!isGone(turn.member)) {
                install(work);
                turn.round.answered(request, batch.last().end());
                replica.grown(batch.bytes());
                report.progress(turn.member, turn.round.hasChanged() ? batch.bytes() : 0);
            }
        });
    }

    /** A partly changed store must not be written to a checkpoint. */
    private void install(StoreRepair.Work work) {
        try {
            work.done();
        } catch (RuntimeException | OutOfMemoryError e) {
            stores.log().assetFailed(e);
            throw e;
        }
    }

    private void endRound(Turn turn) {
        String awaited = turn.round.awaited();
        if (turn.round.hasChanged() && awaited.isEmpty()) {
            lane.execute(() -> beginRound(turn.member));
        } else if (awaited.isEmpty()) {
            giveUp(turn.member);
        } else {
            if (!turn.round.hasChanged()) {
                report.waits(turn.member, awaited);
            }
            context.clusterClock().after(RETRY, lane, () -> beginRound(turn.member));
        }
    }

    private void giveUp(GroupStores.Member member) {
        String what = member.store().repair().describe();
        if (member.store().repair().giveUp()) {
            report.lost(member, what, host.isServed(member.number()));
        }
        end(member);
    }

    private void end(GroupStores.Member member) {
        incomplete.remove(member.number());
        report.findings(member);
        report.ended(member.number());
        host.review(member.copy());
        if (incomplete.isEmpty()) {
            replica.requestCheckpoint();
        }
    }

    /**
     * One attempt to repair a store: requests everything that is still missing from each other server of the group in turn. Owned by the group's
     * lane.
     */
    private static final class Round {
        private final StoreRepair repair;
        private final long revision;
        private final Deque<String> servers;

        /** Why some servers could not be queried completely. */
        private final Set<String> obstacles = new TreeSet<>();

        private RepairPart part = RepairPart.DESCRIPTION;
        private long from = 1;

        /** @param servers in the order in which they are queried */
        Round(StoreRepair repair, List<String> servers) {
            this.repair = repair;
            this.revision = repair.revision();
            this.servers = new ArrayDeque<>(servers);
        }

        /** The server to query now; null at the end of the round. */
        @Nullable
        String server() {
            return servers.peek();
        }

        /** The next request for the current server; null if there is none left, and then it is the next server's turn. */
        @Nullable
        RepairRequest request(int bytesMax) {
            RepairRequest request = repair.request(part, from, bytesMax);
            if (request == null) {
                next();
            }
            return request;
        }

        void answered(RepairRequest request, long end) {
            part = request.part();
            from = end + 1;
        }

        /** Skips the current server for this round. */
        void skip(String reason) {
            obstacles.add("server '" + servers.element() + "', which " + reason);
            next();
        }

        /** Ends the round because of a local problem. */
        void stop(String awaited) {
            obstacles.add(awaited);
            servers.clear();
        }

        private void next() {
            servers.remove();
            part = RepairPart.DESCRIPTION;
            from = 1;
        }

        /** Whether the round has found or lost anything. If so, the servers queried earlier must be queried again. */
        boolean hasChanged() {
            return repair.revision() != revision;
        }

        /** What the store waits for; empty if all servers were queried. */
        String awaited() {
            return String.join(", and for ", obstacles);
        }
    }
}
