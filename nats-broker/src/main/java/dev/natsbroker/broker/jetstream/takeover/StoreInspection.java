package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.engine.disk.StoreHome;
import dev.natsbroker.broker.jetstream.engine.disk.StoreRoot;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignCatalog;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignDamageException;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignFolder;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStore;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStream;
import dev.natsbroker.broker.jetstream.takeover.format.TakeoverException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What is in a store directory, and the checks that stop a takeover. A server and its {@link DryRun} run the same. Blocks on disk I/O; writes nothing. */
final class StoreInspection {
    final Path root;
    final Path home;
    final ForeignStore foreign;
    final TakeoverFiles files;
    final SkipList skipped;

    private final Disk disk;
    private final BrokerOptions options;

    /**
     * @param disk the file layer without this server's encryption
     * @param ownDisk the one with it
     * @param store the options of JetStream, with the directory that is in use
     */
    StoreInspection(Disk disk, Disk ownDisk, BrokerOptions options, JetStreamOptions store) throws IOException {
        this.disk = disk;
        this.options = options;
        this.root = store.dataDirectory();
        this.home = StoreHome.in(disk, root);
        this.foreign = ForeignStore.find(disk, root, options.accounts().keySet(), store.encryption());
        this.files = new TakeoverFiles(ownDisk, home, disk, root);
        this.skipped = SkipList.read(disk, root);
    }

    /** Whether nats-server's files count. They do not if this server has stored data without them: its streams were moved another way, or deleted. */
    boolean applies() throws IOException {
        boolean inCluster = options.hasJetStreamCluster();
        return !foreign.isEmpty()
                && (files.hasBegun(inCluster) || !files.hasBegun(!inCluster) && !StoreHome.hasData(disk, home));
    }

    /** Why each stream is left out if the takeover does not {@linkplain #applies apply}, by label. */
    Map<String, String> unread() {
        Map<String, String> reasons = new TreeMap<>();
        String reason = "is not read, because this server already has data of its own. " + howToChoose();
        foreign.streams().stream()
                .filter(stream -> !files.isTaken(stream))
                .forEach(stream -> reasons.put(stream.label(), reason));
        return reasons;
    }

    /** Fails if nats-server has run again: each side may have data that the other lacks. */
    void requireNoRollback() throws TakeoverException {
        if (!foreign.isEmpty() && files.isRolledBack()) {
            throw new TakeoverException(
                    "nats-server has run on this store after this server took it over. " + howToChoose());
        }
    }

    /** Fails if nats-server has stored messages again, which also reveals a rollback from release 0.3.0. */
    void requireSameBlocks() throws IOException {
        for (ForeignFolder stream : foreign.streams()) {
            if ((files.isTaken(stream) || files.hasPlan()) && files.hasChanged(stream)) {
                throw new TakeoverException("nats-server has written to stream " + stream.label()
                        + " after this server took it over. " + howToChoose());
            }
        }
    }

    private String howToChoose() {
        String own = home.equals(root)
                ? "everything in " + root + ", including hidden directories, except " + foreign.directories()
                : "'" + home + "'";
        return "To take over nats-server's data in place of this server's, move " + own + " out of the store"
                + (options.hasJetStreamCluster() ? ", and likewise on all members" : "")
                + ". To keep this server's, move " + foreign.directories() + " out";
    }

    /** Checks keys, versions and space for those of the {@code wanted} streams that are neither taken nor skipped. */
    Survey survey(Predicate<ForeignFolder> wanted) throws IOException {
        Survey survey = Survey.of(foreign.streams().stream()
                .filter(stream -> wanted.test(stream) && !files.isTaken(stream) && !skipped.hasStream(stream.label()))
                .toList());
        long stagedBytes = 0;
        for (ForeignStream stream : survey.streams()) {
            stagedBytes += files.stagedBytes(stream.folder());
        }
        return new Survey(survey.streams(), survey.unreadable(), survey.neededBytes() - stagedBytes);
    }

    void requireSpace(Survey survey) throws IOException {
        long usableBytes = disk.usableBytes(root);
        if (survey.neededBytes() > usableBytes) {
            throw new TakeoverException("the streams of nats-server need about " + Survey.size(survey.neededBytes())
                    + " beside its own files, but " + root + " has " + Survey.size(usableBytes)
                    + " free: enlarge the volume, or copy the streams to another one with 'nats-server migrate'");
        }
    }

    /** A client may have created a stream in the place of one that was left out. */
    void requireFreeNames(Survey survey) throws TakeoverException {
        for (ForeignStream stream : survey.streams()) {
            ForeignFolder folder = stream.folder();
            if (disk.exists(StoreRoot.stream(home, folder.account(), folder.name()))) {
                throw new TakeoverException(
                        "both this server and nats-server have created a stream " + folder.label()
                                + ": move " + folder.path()
                                + " out of the store. To use that one, delete the stream on this server, and move the directory back");
            }
        }
    }

    /** A member does not start with an unreadable stream: it may be the only copy, and the plan is made once. */
    void requireReadable(Survey survey) throws TakeoverException {
        if (!survey.unreadable().isEmpty()) {
            String label = survey.unreadable().firstKey();
            throw new TakeoverException(
                    skipped.leftOut(label, survey.unreadable().getOrDefault(label, "")));
        }
    }

    /** The meta group that nats-server would use with this configuration, as a report without copies. */
    MemberReport membership(String self, Consumer<String> damage) throws IOException {
        if (foreign.metaGroups().isEmpty()) {
            return new MemberReport(List.of(ShortHash.of(self)), null, List.of());
        }
        ForeignFolder metaGroup = metaGroup();
        List<String> peers = ForeignCatalog.peersOf(metaGroup);
        if (!peers.contains(ShortHash.of(self))) {
            throw new TakeoverException(
                    "'" + self + "' is not a member of the nats-server cluster in " + metaGroup.path()
                            + ": use the server_name that nats-server had, or an empty store_dir if the server was removed");
        }
        try {
            return new MemberReport(peers, ForeignCatalog.read(metaGroup), List.of());
        } catch (ForeignDamageException e) {
            damage.accept(e.getMessage()
                    + ": streams and consumers that were deleted while this server was down may reappear");
            return new MemberReport(peers, null, List.of());
        }
    }

    /** That of the system account. Those of former system accounts stay in the store, and know nothing of later streams. */
    ForeignFolder metaGroup() throws TakeoverException {
        String account = String.valueOf(options.effectiveSystemAccount());
        ForeignFolder metaGroup = foreign.metaGroups().get(account);
        if (metaGroup == null) {
            throw new TakeoverException("the system account is '" + account + "', but nats-server has its catalog in "
                    + root + " under " + foreign.metaGroups().keySet()
                    + ": configure the system_account that nats-server had last, and rename it after the takeover");
        }
        return metaGroup;
    }

    /**
     * The streams and members that the operator has decided to go on without: the lines of {@code <store_dir>/takeover.skip}.
     *
     * @param names each {@code ACCOUNT > STREAM}, a server's name or its peer id
     */
    record SkipList(Path file, Set<String> names) {
        /** The file is beside the data directory, where nats-server does not take it for an account. Blocks on disk I/O. */
        static SkipList read(Disk disk, Path dataDirectory) throws IOException {
            Path file = dataDirectory.resolveSibling("takeover.skip");
            String text = disk.exists(file) ? new String(disk.read(file), StandardCharsets.UTF_8) : "";
            return new SkipList(file, text.lines().map(SkipList::unquoted).collect(Collectors.toUnmodifiableSet()));
        }

        private static String unquoted(String line) {
            return line.strip().replaceFirst("^'(.*)'$", "$1");
        }

        boolean hasStream(String label) {
            return names.contains(unquoted(label));
        }

        /** Says that a stream is left out and why, and how the operator accepts that. */
        String leftOut(String label, String reason) {
            return "stream " + label + " of nats-server " + reason + ". To go on without it, add the line " + label
                    + " to " + file + ", and restart";
        }
    }
}
