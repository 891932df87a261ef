package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.PageWindow;
import dev.natsbroker.broker.jetstream.peer.ReadAhead;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.store.file.RepairPage;
import dev.natsbroker.broker.jetstream.store.file.RepairRequest;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.replication.ServerBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Fetches pages of a store's missing data from other replicas of its group, and serves their requests for pages. Owned by the group's lane. */
final class RepairPages {
    /**
     * A request for a page of a store.
     *
     * @param position the other replica has to have applied the log up to here
     * @param reservedBytes see {@link ReadAhead.Range}
     */
    record Question(long store, long position, RepairRequest request, int reservedBytes) {}

    /** Consecutive pages from the beginning of a request, and their size on the wire. */
    record Batch(RepairRequest request, List<RepairPage> pages, long bytes) {
        RepairPage last() {
            return pages.get(pages.size() - 1);
        }
    }

    static final Call<Question, byte[]> CALL = new Call<>("repair-page", Question.class, byte[].class);

    /** How many batches a group fetches at a time. */
    static final int STORES_AT_ONCE = 4;

    /** A batch becomes a segment file, and is held in memory until then. */
    private static final int BATCH_BYTES = 8 << 20;

    /** How long a store requests pages before the next one gets its turn. */
    private static final Duration TURN = Duration.ofSeconds(2);

    /** A follower is always a moment behind its leader. */
    private static final Duration LAG_MAX = Duration.ofSeconds(1);

    private static final int FIRST_PAGE_BYTES = 64 << 10;

    private final ReplicaContext context;
    private final Executor lane;
    private final Call<Question, byte[]> call;
    private final ServerBudget.Part budget;
    private final Map<String, PageWindow> windows = new HashMap<>();
    private long heldBytes;

    RepairPages(ReplicaContext context, Executor lane, String group) {
        this.context = context;
        this.lane = lane;
        this.call = CALL.about(group);
        this.budget = context.budgets().repairBatches().newPart();
    }

    /** This replica's response, once all the data in it is committed. */
    static CompletableFuture<byte[]> answer(GroupStores stores, Retries attempts, Question question) {
        return attempts.await(LAG_MAX, () -> stores.canAnswer(question.store, question.position))
                .thenCompose(hasWaited -> {
                    FileStreamStore store = stores.store(question.store);
                    if (store == null || !stores.canAnswer(question.store, question.position)) {
                        return Retries.unavailable();
                    }
                    store.asset().logAll();
                    byte[] page = store.repair()
                            .answer(question.request, stores.log().position())
                            .toBytes();
                    return ReadAhead.Range.fits(page, question.reservedBytes)
                            ? stores.committed().thenApply(committed -> page)
                            : Retries.unavailable();
                });
    }

    int bytesMax(String server) {
        return (int) Math.min(windowFor(server).pageBytes(), budget.room(BATCH_BYTES) / STORES_AT_ONCE);
    }

    private PageWindow windowFor(String server) {
        return windows.computeIfAbsent(server, any -> new PageWindow(context.clusterClock(), FIRST_PAGE_BYTES));
    }

    /** Called when a batch is written or dropped. */
    void release(Batch batch) {
        changeHeld(-batch.bytes);
    }

    private void changeHeld(long bytes) {
        heldBytes += bytes;
        budget.hold(heldBytes);
    }

    /** Begins to fetch what a request of a store names, from a replica that has applied the log up to {@code position}. */
    Transfer open(String server, long store, long position, RepairRequest request) {
        return new Transfer(server, store, position, request);
    }

    /** The pages that a store fetches in one turn. It has to be {@linkplain #close closed}. */
    final class Transfer implements ReadAhead.Source {

        private final String server;
        private final long store;
        private final long position;
        private final ReadAhead pages;
        private final long begin = context.clusterClock().nanoTime();
        private RepairRequest rest;

        private Transfer(String server, long store, long position, RepairRequest request) {
            this.server = server;
            this.store = store;
            this.position = position;
            this.rest = request;
            this.pages = new ReadAhead(this, windowFor(server), context.readAhead(), request.from());
            if (request.part() != RepairPart.MESSAGES) {
                pages.stopAskingAhead();
            }
        }

        /** Fails only if the first page cannot be fetched. The batch has to be {@linkplain #release released}. */
        CompletableFuture<Batch> nextBatch() {
            return fetch(new Batch(rest, new ArrayList<>(), 0));
        }

        /** Whether pages of another batch were requested. Those of a distant server travel while a batch is written. */
        boolean hasNextBatch() {
            return pages.isNextRequested();
        }

        void close() {
            pages.close();
        }

        private CompletableFuture<Batch> fetch(Batch before) {
            return pages.next().thenCompose(answer -> {
                RepairPage page = RepairPage.read(answer, rest);
                before.pages.add(page);
                Batch batch = new Batch(before.request, before.pages, before.bytes + answer.length);
                changeHeld(answer.length);
                rest = rest.after(page);
                boolean isTurnOver = context.clusterClock().hasPassed(TURN, begin);
                if (isTurnOver) {
                    pages.stopAskingAhead();
                }
                if (rest.part() != RepairPart.MESSAGES
                        || page.end() == rest.to()
                        || batch.bytes >= BATCH_BYTES
                        || heldBytes >= budget.room(BATCH_BYTES)
                        || isTurnOver && !pages.isNextRequested()) {
                    return CompletableFuture.completedFuture(batch);
                }
                return fetch(batch).exceptionally(failure -> {
                    close();
                    return batch;
                });
            });
        }

        @Override
        public CompletableFuture<byte[]> ask(ReadAhead.Range range) {
            int bytesMax = (int) Math.min(range.bytesMax(), budget.room(BATCH_BYTES) / STORES_AT_ONCE);
            RepairRequest request =
                    new RepairRequest(rest.part(), range.from(), Math.min(range.to(), rest.to()), bytesMax);
            Question question = new Question(store, position, request, range.reservedBytes());
            return context.calls()
                    .ask(server, call, question, lane, windowFor(server).timeout());
        }

        @Override
        public long endOf(byte[] page) {
            return RepairPage.endOf(page);
        }

        @Override
        public long lastAfter(byte[] page) {
            return rest.to();
        }
    }
}
