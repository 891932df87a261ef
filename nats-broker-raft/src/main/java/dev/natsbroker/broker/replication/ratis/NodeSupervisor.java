package dev.natsbroker.broker.replication.ratis;

import static java.util.Objects.requireNonNull;

import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.log.DamagedLogException;
import dev.natsbroker.broker.replication.log.LogBase;
import dev.natsbroker.broker.replication.log.LogDirectory;
import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.jspecify.annotations.Nullable;

/** Keeps a node running: opens the log, sets a damaged one aside, and retries after a failure. Owned by the worker; any thread may query it. */
final class NodeSupervisor implements RaftNode.Owner {
    private static final int RETRY_TICKS_MIN = 10;
    private static final int RETRY_TICKS_MAX = 300;

    private final GroupContext group;
    private final LogDirectory directory;
    private volatile @Nullable RaftNode node;
    private volatile @Nullable LogStore store;
    private volatile @Nullable String problem;
    private @Nullable DamagedLogException damage;
    private boolean mayBootstrap;
    private boolean isClosed;
    private int retryTicks = RETRY_TICKS_MIN;
    private long failedAtIndex;

    NodeSupervisor(GroupContext group) {
        Host host = group.host;
        String owner = "server '" + host.name() + "' in group '" + group.membership.group() + "'";
        this.group = group;
        this.directory = new LogDirectory(
                host.disk(),
                group.membership.directory(),
                owner,
                host.tuning().segmentBytes(),
                group.membership.entryData());
        this.mayBootstrap = group.membership.isBootstrapping();
    }

    @Nullable
    RaftNode node() {
        return node;
    }

    /** The most recently opened log, which can be read even while the replica is out of service. */
    @Nullable
    LogStore store() {
        return store;
    }

    GroupStatus status() {
        RaftNode running = node;
        if (running != null) {
            return running.status();
        }
        LogStore last = store;
        return new GroupStatus(
                last == null ? 0 : last.vote().term(),
                null,
                group.events.committed(),
                Set.of(),
                List.of(),
                problem,
                GroupStatus.Stored.NOTHING);
    }

    /** A full disk or a damaged file does not prevent a server from starting. */
    void open() throws IOException {
        try {
            start();
        } catch (DiskFullException | DamagedLogException e) {
            failed(e);
        }
    }

    void close() {
        isClosed = true;
        stop();
    }

    private void start() throws IOException {
        LogStore opened = openLog();
        store = opened;
        mayBootstrap = false;
        RaftStorage scratch = RatisSettings.emptyStorage(directory.path());
        RaftPeerId self = Peers.idOf(group.host.name(), opened.incarnation());
        BootstrapEntry.write(opened, group.membership, self);
        RaftNode started = new RaftNode(group, opened, self, this);
        node = started;
        started.start(scratch);
    }

    private LogStore openLog() throws IOException {
        LogStore before = store;
        if (damage == null && directory.hasLog()) {
            try {
                return directory.open(before == null ? Long.MAX_VALUE : before.durable());
            } catch (DamagedLogException e) {
                damage = e;
            }
        }
        group.events.logLost();
        store = null;
        if (damage != null) {
            setAside(damage);
        }
        String initialMember = mayBootstrap && directory.isUnused()
                ? group.membership.initialMembers().get(group.host.name())
                : null;
        directory.create(
                initialMember != null
                        ? initialMember
                        : Long.toHexString(UUID.randomUUID().getLeastSignificantBits()));
        return directory.open(Long.MAX_VALUE);
    }

    private void setAside(DamagedLogException finding) throws IOException {
        directory.setAside();
        damage = null;
        group.log(
                Level.WARNING,
                "cannot trust its log: " + finding.getMessage()
                        + ". This server joins again as a new member. Check the disk; " + directory.aside()
                        + " can be deleted once it is admitted");
    }

    @Override
    public void restart(@Nullable LogBase base) {
        try {
            stopNode();
            if (base != null) {
                requireNonNull(store).restartAfter(base);
            }
            stop();
            start();
        } catch (IOException | RuntimeException e) {
            failed(e);
        }
    }

    @Override
    public void failed(Throwable cause) {
        if (isClosed) {
            return;
        }
        if (cause instanceof DamagedLogException finding) {
            damage = finding;
        } else {
            report(cause);
        }
        stop();
        if (cause instanceof DiskFullException) {
            giveUpTail();
        }
        boolean hasProgressed = group.events.committed() != failedAtIndex;
        failedAtIndex = group.events.committed();
        retryTicks = hasProgressed ? RETRY_TICKS_MIN : Math.min(2 * retryTicks, RETRY_TICKS_MAX);
        retryAfter(cause instanceof DamagedLogException ? 1 : retryTicks);
    }

    /** Discards the log tail that is retained only for other members, because even deleting a stream needs space in the log. */
    private void giveUpTail() {
        LogStore full = store;
        if (full == null) {
            return;
        }
        try (LogStore reopened = directory.open(full.durable())) {
            store = reopened;
            reopened.forget(group.dispensable(), 0);
        } catch (IOException e) {
            group.log(Level.DEBUG, "could not compact its log: " + e);
        }
    }

    private void report(Throwable cause) {
        group.host.log().caught(cause);
        String advice = cause instanceof DiskFullException
                ? "Free some space"
                : cause instanceof IOException ? "Check the disk" : "Please report this";
        String line = group.line(
                "continues without this server: " + cause + ". " + advice + "; the server retries automatically");
        if (problem == null) {
            group.host.log().write(Level.ERROR, line);
        }
        problem = line;
    }

    private void retryAfter(int ticks) {
        group.worker.schedule(this::retry, group.host.tuning().nanos(ticks));
    }

    private void retry() {
        if (isClosed) {
            return;
        }
        try {
            if (problem != null && directory.disk().usableBytes(directory.path()) < directory.segmentBytes()) {
                retryAfter(RETRY_TICKS_MIN);
                return;
            }
            start();
            if (problem != null) {
                problem = null;
                group.log(Level.INFO, "has this server back");
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            failed(e);
        }
    }

    private void stopNode() throws IOException {
        RaftNode running = node;
        node = null;
        if (running != null) {
            running.close();
        }
    }

    @SuppressWarnings("try") // the store is closed even if the node fails to
    private void stop() {
        try (LogStore unused = store) {
            stopNode();
        } catch (IOException | RuntimeException e) {
            group.log(Level.WARNING, "could not close its log in " + directory.path() + ": " + e + ". Check the disk");
        }
    }
}
