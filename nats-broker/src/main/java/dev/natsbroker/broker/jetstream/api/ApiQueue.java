package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.jetstream.info.ApiBacklog;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.runtime.HeapAllowance;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues API requests from arrival to response. Each sender's requests start in arrival order, and accounts and their senders are served
 * round-robin, so a client that sends expensive requests or does not read its responses delays only itself. Excess requests are rejected; each limit
 * has the reserve of a {@link SharedLimit}. Owned by the control lane.
 */
final class ApiQueue {
    /** Maximum total {@link ApiEndpoint#weight} of the requests in progress. */
    private static final int RUNNING_MAX = 512;

    private static final int RUNNING_OF_SENDER_MAX = 128;

    private static final int SHORT = 64;

    /** A request; {@code weight} is 0 unless it is in progress. */
    static final class Entry {
        private final ApiEndpoint endpoint;
        private final ApiRequest request;
        private final Sender sender;
        private int weight;

        private Entry(ApiEndpoint endpoint, ApiRequest request, Sender sender) {
            this.endpoint = endpoint;
            this.request = request;
            this.sender = sender;
        }

        ApiEndpoint endpoint() {
            return endpoint;
        }

        ApiRequest request() {
            return request;
        }
    }

    /** The queued and running requests of one connection, of one account, or of all. */
    private static final class Load {
        private int infos;
        private int others;
        private long bytes;
        private int running;

        void add(Entry entry, int more) {
            if (entry.endpoint.isInfo()) {
                infos += more;
            } else {
                others += more;
            }
            bytes += (long) more * entry.request.size();
        }

        int count(boolean isInfo) {
            return isInfo ? infos : others;
        }

        boolean isNothing() {
            return infos == 0 && others == 0;
        }
    }

    /** An account that has requests. */
    private static final class Tenant {
        private final String name;
        private final Map<Object, Sender> senders = new IdentityHashMap<>();
        private final Deque<Sender> turns = new ArrayDeque<>();
        private final Load load = new Load();

        Tenant(String name) {
            this.name = name;
        }
    }

    /** A sender of requests; an account's requests of unknown origin share one. */
    private static final class Sender {
        private final Tenant tenant;
        private final Object key;
        private final Deque<Entry> waiting = new ArrayDeque<>();
        private final Load load = new Load();
        private boolean isPaused;
        private boolean isInTurn;

        Sender(Tenant tenant, Object key) {
            this.tenant = tenant;
            this.key = key;
        }
    }

    private final Lane lane;
    private final int infosMax;
    private final int othersMax;
    private final long bytesMax;
    private final Consumer<Entry> work;
    private final Map<String, Tenant> tenants = new HashMap<>();
    private final Set<Tenant> turns = new LinkedHashSet<>();
    private final Load all = new Load();
    private final HeapAllowance allowance = new HeapAllowance(HeapPlan.API_REQUESTS, () -> all.bytes);
    private final AtomicInteger waitingInfos = new AtomicInteger();
    private final AtomicInteger waitingOthers = new AtomicInteger();
    private final AtomicInteger running = new AtomicInteger();
    private boolean isBeginning;

    /** @param work starts a request when it is its turn; {@link #finished} is called once for each */
    ApiQueue(Lane lane, JetStreamOptions options, Consumer<Entry> work) {
        this.lane = lane;
        this.infosMax = options.infoQueueLimit();
        this.othersMax = options.requestQueueLimit();
        this.bytesMax = HeapPlan.API_REQUESTS.limit();
        this.work = work;
    }

    /** Makes it share the heap with the other uses of {@code budget}. */
    void countIn(HeapBudget budget) {
        allowance.countIn(budget);
    }

    /** Starts or queues a request; returns false if the queue is full. */
    boolean offer(ApiEndpoint endpoint, ApiRequest request) {
        MessageSender origin = request.origin();
        Tenant tenant = tenants.computeIfAbsent(request.served().name(), Tenant::new);
        Sender sender = tenant.senders.computeIfAbsent(origin == null ? this : origin, key -> new Sender(tenant, key));
        if (!hasPlace(sender, endpoint.isInfo()) || !hasMemory(sender, request.size())) {
            forgetIfIdle(sender);
            return false;
        }
        Entry entry = new Entry(endpoint, request, sender);
        count(entry, 1);
        sender.waiting.add(entry);
        waitingLike(entry).incrementAndGet();
        giveTurn(sender);
        beginNext();
        return true;
    }

    /** One sender may use only a share of each limit, to leave capacity for others; it may fill a short queue. */
    private boolean hasPlace(Sender sender, boolean isInfo) {
        int max = isInfo ? infosMax : othersMax;
        return sender.load.count(isInfo) < Math.max(max / 2, Math.min(max, SHORT))
                && SharedLimit.allows(max, all.count(isInfo), sender.tenant.load.count(isInfo), 1);
    }

    private boolean hasMemory(Sender sender, int size) {
        if (all.isNothing()) {
            return true;
        }
        long max = Math.min(bytesMax, allowance.room());
        return (sender.load.isNothing() || sender.load.bytes + size <= max / 2)
                && SharedLimit.allows(max, all.bytes, sender.tenant.load.bytes, size);
    }

    private void count(Entry entry, int more) {
        all.add(entry, more);
        entry.sender.tenant.load.add(entry, more);
        entry.sender.load.add(entry, more);
    }

    private void forgetIfIdle(Sender sender) {
        if (sender.load.isNothing()) {
            sender.tenant.senders.remove(sender.key);
        }
        if (sender.tenant.senders.isEmpty()) {
            tenants.remove(sender.tenant.name);
        }
    }

    private void giveTurn(Sender sender) {
        if (!sender.isInTurn && !sender.isPaused && !sender.waiting.isEmpty()) {
            sender.isInTurn = true;
            sender.tenant.turns.add(sender);
            turns.add(sender.tenant);
        }
    }

    private void beginNext() {
        if (isBeginning) {
            return; // the request just started has already finished: the loop below continues
        }
        isBeginning = true;
        try {
            while (beginOne()) {}
        } finally {
            isBeginning = false;
        }
    }

    /** Starts the next request of the sender whose turn it is; returns whether more may be ready to start. */
    private boolean beginOne() {
        Tenant tenant = nextWithRoom();
        if (tenant == null) {
            return false;
        }
        int weight = nextWeightOf(tenant);
        Sender sender = tenant.turns.remove();
        turns.remove(tenant);
        if (!tenant.turns.isEmpty()) {
            turns.add(tenant);
        }
        sender.isInTurn = false;
        if (sender.load.running > 0 && sender.load.running + weight > RUNNING_OF_SENDER_MAX) {
            return true; // the sender gets a turn when one of its requests finishes
        }
        Entry entry = sender.waiting.remove();
        waitingLike(entry).decrementAndGet();
        running.incrementAndGet();
        addWeight(entry, weight);
        giveTurn(sender);
        entry.request.answerBytes().thenAcceptAsync(bytes -> lighten(entry, bytes), lane);
        work.accept(entry);
        return true;
    }

    /** Others pass an account only into the reserve, and only while it has requests in progress: else a heavy request might never start. */
    private @Nullable Tenant nextWithRoom() {
        boolean isFirst = true;
        for (Tenant tenant : turns) {
            int weight = nextWeightOf(tenant);
            if (all.running == 0
                    || isFirst && all.running + weight <= RUNNING_MAX
                    || SharedLimit.isInReserve(RUNNING_MAX, all.running, tenant.load.running, weight)) {
                return tenant;
            }
            if (tenant.load.running == 0) {
                break;
            }
            isFirst = false;
        }
        return null;
    }

    private static int nextWeightOf(Tenant tenant) {
        Entry next = tenant.turns.element().waiting.element();
        return next.endpoint.weightOf(next.request);
    }

    /** A small response that waits for a commit releases its weight, so that other requests can share that commit. */
    private void lighten(Entry entry, int answerBytes) {
        int spare = entry.weight - 1 - answerBytes / ApiEndpoint.BYTES_OF_UNIT;
        if (spare > 0) {
            addWeight(entry, -spare);
            giveTurn(entry.sender);
            beginNext();
        }
    }

    private void addWeight(Entry entry, int more) {
        entry.weight += more;
        all.running += more;
        entry.sender.tenant.load.running += more;
        entry.sender.load.running += more;
    }

    /**
     * A request was answered.
     *
     * @param pauseNanos how long the sender's next request is delayed because the receiver of the response is slow
     */
    void finished(Entry entry, long pauseNanos) {
        Sender sender = entry.sender;
        running.decrementAndGet();
        count(entry, -1);
        addWeight(entry, -entry.weight);
        if (sender.load.isNothing()) {
            forgetIfIdle(sender);
        } else if (pauseNanos > 0 && !sender.isPaused) {
            pause(sender, pauseNanos);
        } else {
            giveTurn(sender);
        }
        beginNext();
    }

    /** Uses real time, not the broker's clock, because it waits for a socket. */
    private void pause(Sender sender, long nanos) {
        sender.isPaused = true;
        Executor later = CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, lane);
        later.execute(() -> {
            sender.isPaused = false;
            giveTurn(sender);
            beginNext();
        });
    }

    private AtomicInteger waitingLike(Entry entry) {
        return entry.endpoint.isInfo() ? waitingInfos : waitingOthers;
    }

    /** The backlog for monitoring; thread-safe. */
    ApiBacklog backlog() {
        return new ApiBacklog(waitingOthers.get(), waitingInfos.get(), running.get());
    }

    /** The number of queued and running requests. */
    int size() {
        return all.infos + all.others;
    }
}
