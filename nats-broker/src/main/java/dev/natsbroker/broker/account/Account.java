package dev.natsbroker.broker.account;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.auth.SubjectAliases;
import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.TraceOptions;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.SenderHeader;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.subject.MappingTable;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An isolated subject space, with its subscriptions, subject mappings and limits. Thread-safe. */
public final class Account {
    /** The account of users without an account. */
    public static final String DEFAULT_NAME = "$G";
    /** The default name of the system account. */
    public static final String SYSTEM_NAME = "$SYS";

    private final String name;
    private final boolean system;
    private final HeapBudget heap;
    private final Function<String, @Nullable Account> siblings;
    private final Interest interest;
    private final AtomicInteger connections = new AtomicInteger();
    private final RemoteConnections elsewhere = new RemoteConnections();
    private final LeafNodeCount leafNodes = new LeafNodeCount();
    private final AccountTraffic traffic = new AccountTraffic();
    private final StreamNames streamNames = new StreamNames();
    private final CapturedSubjects captured = new CapturedSubjects();
    private final SubjectAliases aliases = new SubjectAliases();
    private final RateLimiters rateLimiters = new RateLimiters();
    private final AtomicReference<@Nullable Interest> awaited = new AtomicReference<>();
    private final AtomicReference<@Nullable Account> untilRemoved = new AtomicReference<>(this);
    private volatile @Nullable VerifiedSubjects verified;
    private volatile AccountLimits limits = AccountLimits.NONE;
    private volatile @Nullable MappingTable mappings;
    private volatile @Nullable TraceOptions tracing;
    private volatile @Nullable PermissionOptions refused;
    private volatile @Nullable ResponseWatcher responseWatcher;
    private volatile byte @Nullable [] partitionGroups;
    private volatile boolean routesToPartitions;
    private volatile boolean removed;

    /** An account that belongs to no broker. */
    public Account(String name, boolean system) {
        this(name, system, HeapBudget.ofProcess(), other -> null);
    }

    /** An account without limits and mappings. */
    Account(String name, boolean system, HeapBudget heap, Function<String, @Nullable Account> siblings) {
        this.siblings = siblings;
        this.heap = heap;
        this.interest = new Interest(heap);
        this.name = name;
        this.system = system;
    }

    /** The account of the same broker with this name, or null. */
    public @Nullable Account sibling(String otherName) {
        return siblings.apply(otherName);
    }

    /** The broker's budget, which all accounts share. */
    public HeapBudget heap() {
        return heap;
    }

    /** The configured name. */
    public String name() {
        return name;
    }

    /** Whether it is the system account. */
    public boolean isSystem() {
        return system;
    }

    /** Whether it is no longer configured. An account that returns under the same name is another object. */
    public boolean isRemoved() {
        return removed;
    }

    void markRemoved() {
        removed = true;
        untilRemoved.set(null);
        interest.release();
    }

    /** Refers to this account until it is removed, for tables that are never swept. Callers must not set it. */
    public AtomicReference<@Nullable Account> untilRemoved() {
        return untilRemoved;
    }

    /** The subscriptions of the account. */
    public Interest interest() {
        return interest;
    }

    /** The subjects for which a message without receivers waits, each with its {@link dev.natsbroker.broker.message.AwaitedSink}. */
    public Interest awaited() {
        if (!hasAwaited()) {
            awaited.compareAndSet(null, new Interest(heap));
        }
        return Objects.requireNonNull(awaited.get());
    }

    /** False if nothing has ever been {@linkplain #awaited awaited}, which then takes no memory. */
    public boolean hasAwaited() {
        return awaited.get() != null;
    }

    /** The subjects whose messages a stream stores, or a service import forwards. */
    public CapturedSubjects captured() {
        return captured;
    }

    /** The names of its streams. */
    public StreamNames streamNames() {
        return streamNames;
    }

    /** The other names of its subjects, under which deny lists hold too. */
    public SubjectAliases aliases() {
        return aliases;
    }

    /** Notes the metadata of a stream, which tells whether it is a partition; none if it was deleted. */
    public void describeStream(String stream, Map<String, String> metadata) {
        aliases.ofStream(stream, metadata);
    }

    /** The connection limits of the account. */
    public AccountLimits limits() {
        return limits;
    }

    /** How the names of the {@link dev.natsbroker.broker.message.PartitionGroups} of its streams begin; null without JetStream. */
    public byte @Nullable [] partitionGroups() {
        return partitionGroups;
    }

    public void partitionGroups(byte[] prefix) {
        partitionGroups = prefix;
    }

    /** Whether this server passes publishes to their partitions. */
    public boolean routesToPartitions() {
        return routesToPartitions;
    }

    public void routesToPartitions(boolean routes) {
        routesToPartitions = routes;
    }

    /** Whether this server is a member of the group, or will be when it learns of the stream. */
    public boolean joinsPartitionGroup(byte[] queue) {
        byte[] prefix = partitionGroups;
        return routesToPartitions && prefix != null && Arrays.mismatch(queue, prefix) == prefix.length;
    }

    /** The subject mappings, or null if there are none. */
    public @Nullable MappingTable mappings() {
        return mappings;
    }

    /** Replaces limits and mappings; publishers and new connections see them immediately. */
    public void configure(AccountLimits newLimits, @Nullable MappingTable newMappings) {
        if (!newLimits.rate().equals(limits.rate())) {
            rateLimiters.limitAccount(newLimits.rate());
        }
        this.limits = newLimits;
        this.mappings = newMappings;
    }

    /** The rate limiters of the account and its users. */
    public RateLimiters rateLimiters() {
        return rateLimiters;
    }

    /** Replaces the filters of the subjects with a verified sender; publishers see them immediately. */
    public void verifySenders(List<String> filters) {
        verified = filters.isEmpty() ? null : new VerifiedSubjects(filters);
    }

    /** Whether any subject has a verified sender. Then only servers write the {@link SenderHeader}, on all subjects of the account. */
    public boolean verifiesSenders() {
        return verified != null;
    }

    /** Whether the routing subject of {@code message} has a verified sender. */
    public boolean verifiesSenderOf(Message message) {
        VerifiedSubjects subjects = verified;
        return subjects != null && subjects.match(message);
    }

    /** A message whose {@link SenderHeader} cannot be trusted, as it may enter this account. */
    public Message withoutClaimedSender(Message message) {
        return verifiesSenders() ? SenderHeader.removeFrom(message) : message;
    }

    /** The trace destination for messages with a sampled {@code traceparent}, or null. */
    public @Nullable TraceOptions tracing() {
        return tracing;
    }

    /** Replaces the trace destination; publishers see it immediately. */
    public void tracing(@Nullable TraceOptions options) {
        this.tracing = options;
    }

    /** The watcher that times the responses of the account's clients; null unless it exports a service with latency tracking. */
    public @Nullable ResponseWatcher responseWatcher() {
        return responseWatcher;
    }

    /** Replaces the response watcher; publishers see it immediately. */
    public void responseWatcher(@Nullable ResponseWatcher watcher) {
        this.responseWatcher = watcher;
    }

    /** Denies subjects to all clients of the account, regardless of user permissions; for tests. Connections apply it when their settings change. */
    public void reject(@Nullable PermissionOptions newRejected) {
        this.refused = newRejected;
    }

    /** Restricts a user's permissions (null: unrestricted) by the subjects that this account denies, and by its aliases. */
    public @Nullable Permissions restrict(@Nullable Permissions granted) {
        PermissionOptions denied = refused;
        Permissions left = denied == null ? granted : Permissions.without(granted, denied);
        return left == null ? null : left.in(aliases);
    }

    /** Counts a new client, unless the account's connection limit is reached. */
    public boolean tryConnect() {
        int max = limits.maxConnections();
        int now = connections.incrementAndGet();
        if (max >= 0 && now + elsewhere.total() > max) {
            connections.decrementAndGet();
            return false;
        }
        return true;
    }

    /** Counts a disconnected client. */
    public void disconnect() {
        connections.decrementAndGet();
    }

    /** The account's clients on other servers; the connection limit applies across all servers. */
    public RemoteConnections elsewhere() {
        return elsewhere;
    }

    /** The leaf node connections of the account. */
    public LeafNodeCount leafNodes() {
        return leafNodes;
    }

    /** The traffic that is not counted by an open client connection. */
    public AccountTraffic traffic() {
        return traffic;
    }

    /** The number of clients. */
    public int connections() {
        return connections.get();
    }
}
