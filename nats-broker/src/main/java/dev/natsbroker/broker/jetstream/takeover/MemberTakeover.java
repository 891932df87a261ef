package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.StreamHosting;
import dev.natsbroker.broker.jetstream.engine.StreamImports;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.takeover.format.AssignedStream;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignCatalog;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumer;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignDamageException;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignFolder;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignMessages;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStream;
import dev.natsbroker.broker.jetstream.takeover.format.TakeoverException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One member's work on disk in the takeover of a cluster. Used by one thread at a time, which blocks on disk I/O, except where noted. */
public final class MemberTakeover {
    private static final String DELETABLE =
            "'nats stream report' shows all replicas as current, and you no longer need to roll back";

    private final Takeover takeover;
    private final StreamImports imports;
    private final String self;
    private final @Nullable TakeoverPlan storedPlan;
    private List<ForeignStream> streams = List.of();
    private MemberReport withoutCopies = MemberReport.EMPTY;

    private MemberTakeover(Takeover takeover, StreamImports imports) throws IOException {
        this.takeover = takeover;
        this.imports = imports;
        this.self = takeover.setup.server().name();
        this.storedPlan = takeover.files.readPlan();
    }

    /**
     * Checks nats-server's files, before the server joins a cluster; null if it has no part in a takeover.
     *
     * @param plainDisk the file layer without this server's encryption
     * @throws TakeoverException if the server must not start
     */
    public static @Nullable MemberTakeover check(JetStream engine, Disk plainDisk) throws IOException {
        Takeover takeover = new Takeover(engine, plainDisk);
        if (!takeover.files.hasPlan() && !takeover.applies(true)) {
            return null;
        }
        takeover.requireUnchanged();
        MemberTakeover member = new MemberTakeover(takeover, engine.imports());
        member.checkFiles();
        return member;
    }

    private void checkFiles() throws IOException {
        if (storedPlan != null && storedPlan.isComplete()) {
            announceEnd(storedPlan);
            return;
        }
        Set<String> planned =
                storedPlan == null ? null : byLabel(storedPlan.streamsOf(self)).keySet();
        Survey survey = takeover.survey(takeover.foreign.streams().stream()
                .filter(stream -> planned == null || planned.contains(stream.label()))
                .toList());
        if (!survey.unreadable().isEmpty()) {
            throw new TakeoverException(
                    survey.unreadable().get(0)); // it may be the only copy, and the plan is made once
        }
        streams = survey.streams();
        withoutCopies = readMetaGroup(takeover.foreign.metaGroup());
        takeover.files.begin(true);
        takeover.files.sync();
    }

    private MemberReport readMetaGroup(@Nullable ForeignFolder metaGroup) throws IOException {
        if (metaGroup == null) {
            return new MemberReport(List.of(ShortHash.of(self)), null, List.of());
        }
        List<String> peers = ForeignCatalog.peersOf(metaGroup);
        if (!peers.contains(ShortHash.of(self))) {
            throw new TakeoverException(
                    "'" + self + "' is not a member of the nats-server cluster in " + metaGroup.path()
                            + ": use the server_name that nats-server had, or an empty store_dir if the server was removed");
        }
        try {
            return new MemberReport(peers, ForeignCatalog.read(metaGroup), List.of());
        } catch (ForeignDamageException e) {
            takeover.setup
                    .log()
                    .warn("JetStream: " + e.getMessage()
                            + ": streams and consumers that were deleted while this server was down may reappear");
            return new MemberReport(peers, null, List.of());
        }
    }

    /** The plan that an earlier run has accepted. Thread-safe. */
    public @Nullable TakeoverPlan storedPlan() {
        return storedPlan;
    }

    /** Reads all copies that this member has. */
    public MemberReport report() throws IOException {
        ForeignCatalog catalog = withoutCopies.catalog();
        Map<String, AssignedStream> assigned = byLabel(catalog == null ? List.of() : catalog.streams());
        takeover.progress.begin("checked", streams);
        List<MemberReport.Copy> copies = new ArrayList<>();
        for (ForeignStream stream : streams) {
            copies.add(copyOf(stream, assigned.get(stream.folder().label())));
        }
        return new MemberReport(withoutCopies.peers(), catalog, copies);
    }

    private MemberReport.Copy copyOf(ForeignStream stream, @Nullable AssignedStream assigned) throws IOException {
        ForeignFolder folder = stream.folder();
        List<String> damage = new ArrayList<>();
        ForeignMessages messages = new ForeignMessages(folder, damage::add);
        while (takeover.progress.next(messages) != null) {}
        boolean isDamaged = !damage.isEmpty();
        AssignedStream found = withConsumers(stream, assigned, damage::add);
        damage.forEach(loss -> takeover.setup
                .log()
                .warn("JetStream: unless another member has an intact copy of stream " + folder.label() + ": " + loss));
        return new MemberReport.Copy(found, messages.lastSequence(), messages.liveCount(), isDamaged);
    }

    /** Prefers the catalog, because the creation times in a member's files may be of its own clock, and cannot be compared. */
    private AssignedStream withConsumers(
            ForeignStream stream, @Nullable AssignedStream assigned, Consumer<String> damage) throws IOException {
        List<ForeignConsumer> stored = ForeignConsumer.allOf(stream.folder(), damage);
        ForeignCatalog catalog = withoutCopies.catalog();
        ForeignFolder metaGroup = takeover.foreign.metaGroup();
        return assigned == null || catalog == null || metaGroup == null
                ? new AssignedStream(stream.folder().account(), stream.created(), stream.config(), stored)
                : catalog.withStates(assigned, stored, metaGroup, damage);
    }

    /** Stores the plan, and converts this member's file streams; returns those that the store did not have at the start. */
    public List<StreamReplica> convert(TakeoverPlan plan) throws IOException {
        for (ForeignFolder stream : takeover.foreign.streams()) {
            takeover.files.prepare(stream);
        }
        takeover.files.writePlan(plan);
        plan.remarks().forEach(remark -> takeover.setup.log().warn("JetStream: " + remark));
        Map<String, AssignedStream> own = byLabel(plan.streamsOf(self));
        own.values().removeIf(AssignedStream::isInMemory);
        List<ForeignStream> sources = streams.stream()
                .filter(stream -> own.containsKey(stream.folder().label()))
                .toList();
        takeover.progress.begin("converted", sources);
        for (ForeignStream source : sources) {
            takeover.convert(
                    source, Objects.requireNonNull(own.get(source.folder().label())));
        }
        List<StreamReplica> copies = new ArrayList<>();
        for (ForeignFolder stream : takeover.converted()) {
            copies.add(imports.installReplica(takeover.files.staged(stream), stream.account(), stream.name()));
        }
        return copies;
    }

    /** Creates a memory stream with its consumers, empty as after a restart of nats-server. Thread-safe; does not block. */
    public CompletableFuture<StreamReplica> createInMemory(AssignedStream stream, StreamHosting hosting) {
        return hosting.create(Takeover.definitionOf(stream))
                .thenCompose(copy -> copy.ask(() -> {
                    copy.replaceConsumers(stream.consumers().stream()
                            .collect(Collectors.toMap(
                                    consumer -> new ConsumerDefinition(
                                            consumer.name(), consumer.created(), consumer.config()),
                                    consumer -> consumer.stateIn(
                                                    copy.store(),
                                                    takeover.setup.clock().epochNanos())
                                            .toState())));
                    return copy;
                }));
    }

    /** Records that the cluster serves all streams; returns what remains of the plan. */
    public TakeoverPlan complete(TakeoverPlan plan) throws IOException {
        takeover.files.writePlan(plan.completed());
        announceEnd(plan);
        return plan.completed();
    }

    private void announceEnd(TakeoverPlan plan) {
        if (plan.members().contains(self)) {
            takeover.announceEnd(DELETABLE);
        } else if (!takeover.foreign.isEmpty()) {
            takeover.setup
                    .log()
                    .warn("JetStream: the cluster was taken over without this server's "
                            + takeover.foreign.directories()
                            + ". To save streams from them, start a standalone server on a copy, and take a backup");
        }
    }

    /** How far the current step is. Thread-safe. */
    public String progress() {
        return takeover.progress.text();
    }

    /** Makes the current step fail soon. Thread-safe. */
    public void cancel() {
        takeover.progress.cancel();
    }

    private static Map<String, AssignedStream> byLabel(List<AssignedStream> streams) {
        Map<String, AssignedStream> map = new HashMap<>();
        streams.forEach(stream -> map.put(stream.label(), stream));
        return map;
    }
}
