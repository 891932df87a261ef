package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.peer.Call;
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
import java.util.concurrent.TimeUnit;

/** Fetches pages of a store's missing data from other replicas of its group, and serves their requests for pages. Owned by the group's lane. */
final class RepairPages {
    /**
     * A request for a page of a store.
     *
     * @param position the other replica has to have applied the log up to here
     */
    record Question(long store, long position, RepairRequest request) {}

    /** Consecutive pages, and their size on the wire. */
    record Batch(List<RepairPage> pages, long bytes) {
        RepairPage last() {
            return pages.get(pages.size() - 1);
        }
    }

    static final Call<Question, byte[]> CALL = new Call<>("repair-page", Question.class, byte[].class);

    /** How many batches a group fetches at a time. */
    static final int STORES_AT_ONCE = 4;

    /** A batch becomes a segment file, and is held in memory until then. */
    private static final int BATCH_BYTES = 8 << 20;

    private static final Duration BATCH_TIME = Duration.ofSeconds(2);

    /** A follower is always a moment behind its leader. */
    private static final Duration LAG_MAX = Duration.ofSeconds(1);

    private final ReplicaContext context;
    private final Executor lane;
    private final Call<Question, byte[]> call;
    private final ServerBudget.Part budget;
    private final Map<String, PageSize> sizes = new HashMap<>();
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
                    return stores.committed().thenApply(committed -> page);
                });
    }

    int bytesMax(String server) {
        return (int) Math.min(sizeFor(server).bytes(), budget.room(BATCH_BYTES) / STORES_AT_ONCE);
    }

    private PageSize sizeFor(String server) {
        return sizes.computeIfAbsent(server, any -> new PageSize());
    }

    /** Called when a batch is written or dropped. */
    void release(Batch batch) {
        changeHeld(-batch.bytes);
    }

    private void changeHeld(long bytes) {
        heldBytes += bytes;
        budget.hold(heldBytes);
    }

    /** Fails only if the first page cannot be fetched. The batch has to be {@linkplain #release released}. */
    CompletableFuture<Batch> fetch(String server, Question first) {
        return fetch(
                server,
                first,
                new Batch(new ArrayList<>(), 0),
                context.clusterClock().nanoTime());
    }

    private CompletableFuture<Batch> fetch(String server, Question question, Batch before, long begin) {
        return ask(server, question).thenCompose(answer -> {
            RepairPage page = RepairPage.read(answer, question.request);
            before.pages.add(page);
            Batch batch = new Batch(before.pages, before.bytes + answer.length);
            changeHeld(answer.length);
            if (question.request.part() != RepairPart.MESSAGES
                    || page.end() == question.request.to()
                    || batch.bytes >= BATCH_BYTES
                    || heldBytes >= budget.room(BATCH_BYTES)
                    || context.clusterClock().hasPassed(BATCH_TIME, begin)) {
                return CompletableFuture.completedFuture(batch);
            }
            RepairRequest rest = question.request.after(page, bytesMax(server));
            return fetch(server, new Question(question.store, question.position, rest), batch, begin)
                    .exceptionally(failure -> batch);
        });
    }

    private CompletableFuture<byte[]> ask(String server, Question question) {
        PageSize size = sizeFor(server);
        long begin = context.clusterClock().nanoTime();
        return context.calls().ask(server, call, question, lane, size.timeout()).whenComplete((answer, failure) -> {
            long nanos = context.clusterClock().nanoTime() - begin;
            if (failure == null) {
                size.answered(answer.length, nanos);
            } else {
                size.failed(nanos);
            }
        });
    }

    /**
     * Adapts the size of the pages requested from one server. Pages share the link with heartbeats, logs and client messages, which queue behind
     * them, so pages grow only while their latency stays close to the fastest response so far. Owned by the group's lane.
     */
    private static final class PageSize {
        private static final int BYTES_MIN = 32 << 10;
        private static final int BYTES_MAX = 1 << 20;
        private static final long DELAY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
        private static final Duration TIMEOUT_MIN = Duration.ofSeconds(3);

        /** A page has one message at least, however large that is. */
        private static final Duration TIMEOUT_MAX = Duration.ofSeconds(96);

        private int bytes = 2 * BYTES_MIN;
        private long quickestNanos = Long.MAX_VALUE;
        private Duration timeout = TIMEOUT_MIN;

        int bytes() {
            return bytes;
        }

        Duration timeout() {
            return timeout;
        }

        void answered(int length, long nanos) {
            quickestNanos = Math.min(quickestNanos, nanos);
            long delay = nanos - quickestNanos;
            if (delay > DELAY_NANOS_MAX) {
                bytes = Math.max(BYTES_MIN, bytes / 2);
            } else if (delay < DELAY_NANOS_MAX / 2 && length >= bytes) {
                bytes = Math.min(BYTES_MAX, bytes * 2);
            }
            if (length >= bytes && nanos < timeout.toNanos() / 8 && timeout.compareTo(TIMEOUT_MIN) > 0) {
                timeout = timeout.dividedBy(2);
            }
        }

        void failed(long nanos) {
            if (nanos >= timeout.toNanos()) {
                bytes = BYTES_MIN;
                timeout = timeout.compareTo(TIMEOUT_MAX) < 0 ? timeout.multipliedBy(2) : timeout;
            }
        }
    }
}
