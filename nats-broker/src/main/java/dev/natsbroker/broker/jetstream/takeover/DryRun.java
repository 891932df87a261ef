package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignCatalog;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumer;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignMessages;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStream;
import dev.natsbroker.broker.jetstream.takeover.format.TakeoverException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/** Reads all of nats-server's files in a store directory, and reports what a takeover would find. Writes nothing. Used once. */
public final class DryRun {
    private final Disk disk;
    private final BrokerOptions options;
    private final StoreInspection store;
    private final Consumer<String> out;
    private boolean isComplete = true;

    /** @param out receives the lines of the report */
    public DryRun(Disk disk, BrokerOptions options, Consumer<String> out) throws IOException {
        this.disk = disk;
        this.options = options;
        this.store = new StoreInspection(disk, disk, options, options.jetStream());
        this.out = out;
    }

    /**
     * Returns whether nothing is damaged or left out, and no member is likely to be awaited in vain.
     *
     * @throws TakeoverException if a server would not start
     */
    public boolean run() throws IOException {
        if (store.foreign.isEmpty()) {
            throw new TakeoverException(store.root + " has no files of nats-server: check store_dir");
        }
        store.requireNoRollback();
        if (!store.applies()) {
            store.unread().forEach(this::leftOut);
            return isComplete;
        }
        if (options.jetStream().encryption().key() == null) { // otherwise this server's own files are encrypted
            store.requireSameBlocks();
        }
        store.foreign.streams().stream()
                .filter(store.files::isTaken)
                .forEach(stream -> out.accept("Stream " + stream.label() + ": already taken over"));
        if (store.files.hasPlan()) {
            out.accept("Cluster: the members have already compared their copies");
        } else {
            readAll(store.survey(stream -> true));
        }
        return isComplete;
    }

    private void readAll(Survey survey) throws IOException {
        for (ForeignStream stream : survey.streams()) {
            read(stream);
        }
        survey.unreadable().forEach(this::leftOut);
        if (options.hasJetStreamCluster()) {
            store.requireReadable(survey);
            readCatalog(Objects.requireNonNull(options.identity().serverName()), survey);
        } else {
            store.requireFreeNames(survey);
        }
        out.accept("Space: about " + Survey.size(survey.neededBytes()) + " needed, "
                + Survey.size(disk.usableBytes(store.root)) + " free");
        store.requireSpace(survey);
    }

    private void read(ForeignStream stream) throws IOException {
        ForeignMessages messages = new ForeignMessages(stream.folder(), this::damaged);
        while (messages.next() != null) {}
        stream.sourcePositions(this::damaged);
        int consumers = ForeignConsumer.allOf(stream.folder(), this::damaged).size();
        out.accept("Stream " + Takeover.describe(stream.folder(), messages, consumers));
        // In operator mode, only the running server's resolver knows the accounts.
        if (!options.authorization().operator().isEnabled()
                && options.jetStreamOf(stream.folder().account()) == null) {
            leftOut(stream.folder().label(), Takeover.WITHOUT_ACCOUNT);
        }
    }

    private void readCatalog(String self, Survey survey) throws IOException {
        MemberReport own = store.membership(self, this::damaged);
        ForeignCatalog catalog = own.catalog();
        if (catalog != null) {
            out.accept("Cluster: " + own.peers().size() + " members, "
                    + catalog.streams().size() + " streams");
            survey.streams().stream()
                    .map(stream -> stream.folder().label())
                    .filter(label -> !catalog.lists(label))
                    .forEach(label -> leftOut(label, MemberTakeover.ORPHAN));
        }
        Set<String> skipped = store.skipped.names();
        List<AwaitedMember> awaited = own.peers().stream()
                .filter(id -> id.equals(ShortHash.of(self)) || !TakeoverPlan.isAmong(id, skipped))
                .map(id -> new AwaitedMember(id, catalog == null ? List.of() : catalog.streamsOn(id)))
                .filter(member -> catalog == null || !member.streams().isEmpty())
                .toList();
        awaited.forEach(member -> out.accept("Awaited: " + member.describe(List.of(self))));
        compareWithRoutes(awaited.size());
    }

    /** No file says that a member is gone, but the routes usually name all that are not. A single route is that of a seed. */
    private void compareWithRoutes(int awaited) {
        ClusterOptions cluster = options.cluster();
        long servers = 1
                + cluster.routes().stream()
                        .filter(route -> !isOwn(route, cluster))
                        .count();
        if (cluster.routes().size() > 1 && !options.gateway().enabled() && awaited > servers) {
            isComplete = false;
            out.accept("Missing: the takeover waits for " + awaited + " members, but the routes name " + servers
                    + " servers. If a member is lost, add its peer id as a line to " + store.skipped.file());
        }
    }

    private static boolean isOwn(ServerUrl route, ClusterOptions cluster) {
        try {
            return route.port() == cluster.port()
                    && NetworkInterface.getByInetAddress(InetAddress.getByName(route.host())) != null;
        } catch (IOException unknownHost) {
            return false;
        }
    }

    private void leftOut(String label, String reason) {
        if (!store.skipped.hasStream(label)) {
            isComplete = false;
            out.accept("Left out: " + store.skipped.leftOut(label, reason));
        }
    }

    private void damaged(String loss) {
        isComplete = false;
        out.accept("Damaged: " + loss);
    }
}
