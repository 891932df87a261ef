package dev.natsbroker.broker.runtime;

import org.apiguardian.api.API;

/**
 * All shares of the heap. What clients keep for as long as they like counts in the {@link HeapBudget}. Caches and messages in transit are the constants
 * here. Each is sure of a small part of its limit, and these parts, the budget and the closed clients add up to less than the heap. The rest of its
 * limit it gets only {@linkplain HeapAllowance while the others leave room}.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public enum HeapPlan {
    KEY_INDEXES(3, true),
    SEGMENT_INDEXES(4, true),
    CACHED_RECEIVERS(8, true),
    READ_CACHES(16, true),
    /** The pages of streams that are copied from distant servers. Without room, a copy fetches one page at a time. */
    READ_AHEAD(8, true),
    RESTORES(4, false),
    ATOMIC_BATCHES(8, false),
    API_REQUESTS(16, false),
    UNROUTED_MESSAGES(16, false),
    /** The limit is that of one queue of a lane; publishers are slowed down when all queues together reach it. */
    WAITING_PUBLISHES(8, false),
    /** The limit is that for the way to the event loops, and again for the wait for clients. */
    MQTT_DELIVERIES(8, false);

    /** The heap that an idle server needs. */
    private static final long IDLE_BYTES = 16L << 20;

    /** A little less than the heap of a pod of 256 MiB. */
    private static final long BYTES_FOR_EACH_LOOP = 96L << 20;

    private static final long BYTES_FOR_EACH_LANE = 512L << 20;
    private static final int LANES_OF_SMALL_HEAP = 3;

    private static final int ASSURED_PART = 16;

    private final int part;
    private final boolean isCache;

    HeapPlan(int part, boolean isCache) {
        this.part = part;
        this.isCache = isCache;
    }

    /** The most that it gets of this JVM's heap. */
    public long limit() {
        return ProcessMemory.heapMax() / part;
    }

    long assured(long heap) {
        return heap / part / ASSURED_PART;
    }

    /** The sum of all uses up to which it may grow. Caches stop first, because they refuse nobody. */
    long sumMax(long heap) {
        long usable = Math.max(connectionCeiling(heap), heap - heap / 16 - IDLE_BYTES);
        return isCache ? usable - heap / 8 : usable;
    }

    static long budgetLimit(long heap) {
        return Math.max(heap / 2, heap / 3 * 2 - IDLE_BYTES);
    }

    static long budgetCeiling(long heap) {
        return budgetLimit(heap) + heap / 16;
    }

    static long connectionCeiling(long heap) {
        return budgetLimit(heap) + heap / 10;
    }

    /** The most event loops that a server with this heap has by default. Each has buffers, caches and memory of the allocator for itself. */
    public static int loopsMax(long heap) {
        return (int) Math.max(1, heap / BYTES_FOR_EACH_LOOP);
    }

    /** {@link #loopsMax(long)} for this JVM. */
    public static int loopsMax() {
        return loopsMax(ProcessMemory.heapMax());
    }

    /** {@link #lanesMax(long)} for this JVM. */
    public static int lanesMax() {
        return lanesMax(ProcessMemory.heapMax());
    }

    /** The most lanes that a server with this heap has by default. Each syncs a log of its own, and a small pod has a small volume. */
    public static int lanesMax(long heap) {
        return (int) Math.max(LANES_OF_SMALL_HEAP, heap / BYTES_FOR_EACH_LANE);
    }

    /** How many Raft groups get their full allowances of memory at the same time: the usual three and the meta group, and more on a large heap. */
    public static int fullRaftGroups() {
        return (int) Math.max(4, ProcessMemory.heapMax() / (256L << 20));
    }

    /** For the batches in which messages reach the lanes, while they wait to be reused. */
    public static long spareBatches() {
        return ProcessMemory.heapMax() / 32;
    }

    /** For the names and subscriptions of closed clients. */
    public static long closedClients() {
        return ProcessMemory.heapMax() / 32;
    }

    /** Within the budget. */
    public static long memoryStreams() {
        long heap = ProcessMemory.heapMax();
        return Math.max(heap / 4, heap / 8 * 5 - IDLE_BYTES);
    }

    /** Within the budget. */
    public static long partialMqttPackets() {
        return ProcessMemory.heapMax() / 4;
    }

    /** Within the budget: the copies of messages that the consumers of one account keep. */
    public static long keptMessages() {
        return ProcessMemory.heapMax() / 16;
    }

    /** Within the budget: the receipts of all consumers' dead letters. */
    public static long receipts() {
        return ProcessMemory.heapMax() / 3;
    }

    /** Within {@link #SEGMENT_INDEXES}: those of one stream. They stay until a checkpoint, so it also bounds the log between two. */
    public static long indexesOfOneStream() {
        return SEGMENT_INDEXES.limit() / 2;
    }

    /** For the sequences of one archive or store of nats-server, while it is read. */
    public static long foreignSequences() {
        return RESTORES.limit() / 2;
    }

    /** For the response permits of one leaf node. */
    public static long leafNodePermits() {
        return ProcessMemory.heapMax() / 8;
    }
}
