package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.jetstream.engine.StreamHosting;
import dev.natsbroker.broker.jetstream.engine.StreamImports;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.takeover.format.AssignedStream;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignCatalog;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumer;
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
    private static final String HOW_TO_SAVE =
            ": to save it, start a standalone server on a store with a copy of its directory, and take a backup";
    private static final String MISSING =
            "is not taken over, because no member has converted a copy: restore it from a backup, unless it was deleted since";
    private static final String LATE =
            "is not compared with the other copies, because the cluster was taken over without this server"
                    + HOW_TO_SAVE;
    private static final String UNCERTAIN =
            "may not be taken over, because release 0.3.0 may have read the catalog of a former system account"
                    + HOW_TO_SAVE;

    static final String ORPHAN =
            "is not taken over, because the catalog of its cluster does not list this copy" + HOW_TO_SAVE;

    private final Takeover takeover;
    private final StoreInspection store;
    private final StreamImports imports;
    private final String self;
    private final @Nullable TakeoverPlan storedPlan;
    private List<ForeignStream> streams = List.of();
    private MemberReport withoutCopies = MemberReport.EMPTY;

    private MemberTakeover(Takeover takeover) throws IOException {
        this.takeover = takeover;
        this.store = takeover.store;
        this.imports = takeover.engine.imports();
        this.self = takeover.setup.server().name();
        this.storedPlan = store.files.readPlan();
    }

    /**
     * Checks nats-server's files, before the server joins a cluster; null if it has no part in a takeover.
     *
     * @throws TakeoverException if the server must not start
     */
    public static @Nullable MemberTakeover check(Takeover takeover) throws IOException {
        if (!takeover.applies()) {
            return null;
        }
        MemberTakeover member = new MemberTakeover(takeover);
        member.checkFiles();
        return member;
    }

    private void checkFiles() throws IOException {
        if (storedPlan != null && !store.foreign.isEmpty()) {
            store.files.detectRollback();
        }
        if (isComplete()) {
            end(Objects.requireNonNull(storedPlan));
            return;
        }
        Set<String> planned =
                storedPlan == null ? null : byLabel(storedPlan.streamsOf(self)).keySet();
        Survey survey = store.survey(stream -> planned == null || planned.contains(stream.label()));
        store.requireSpace(survey);
        store.requireReadable(survey);
        streams = survey.streams();
        withoutCopies = store.membership(self, loss -> takeover.setup.log().warn("JetStream: " + loss));
        store.files.begin(true);
        store.files.sync();
    }

    /** The names and peer ids that the operator has decided to go on without. Thread-safe. */
    public Set<String> skipped() {
        return store.skipped.names();
    }

    /** Says who is awaited, and how to go on without them. Thread-safe. */
    public String describe(List<AwaitedMember> awaited, Set<String> reported) {
        return "JetStream waits for all members of the nats-server cluster to compare their copies, and has those of "
                + reported + ", but not those of "
                + awaited.stream().map(member -> member.describe(reported)).collect(Collectors.joining("; "))
                + ": start each with its server_name. To go on without a lost one, add its peer id as a line to "
                + store.skipped.file() + " on one server, and restart that";
    }

    /** The plan that an earlier run has accepted. Thread-safe. */
    public @Nullable TakeoverPlan storedPlan() {
        return storedPlan;
    }

    /** Whether an earlier run has completed the takeover. Thread-safe. */
    public boolean isComplete() {
        return storedPlan != null && storedPlan.isComplete();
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
        return assigned == null || catalog == null
                ? new AssignedStream(stream.folder().account(), stream.created(), stream.config(), stored)
                : catalog.withStates(assigned, stored, store.metaGroup(), damage);
    }

    /** Stores the plan, and converts this member's file streams; returns those that the store did not have at the start. */
    public List<StreamReplica> convert(TakeoverPlan plan) throws IOException {
        for (ForeignFolder stream : store.foreign.streams()) {
            store.files.prepare(stream);
        }
        store.files.detectRollback();
        store.files.writePlan(plan);
        plan.remarks().forEach(remark -> takeover.setup.log().info("JetStream: " + remark));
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
            copies.add(imports.installReplica(store.files.staged(stream), stream.account(), stream.name()));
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

    /**
     * Records that the takeover has ended; returns what remains of the plan.
     *
     * @param notArrived the labels of the planned streams that the cluster does not have
     */
    public TakeoverPlan complete(TakeoverPlan plan, List<String> notArrived) throws IOException {
        TakeoverPlan completed = plan.completed(notArrived);
        store.files.writePlan(completed);
        end(completed);
        takeover.review();
        return completed;
    }

    /** What the operator has removed from the store since needs no decision. */
    private void end(TakeoverPlan plan) {
        Map<String, String> leftOut = new HashMap<>();
        if (!store.foreign.isEmpty()) {
            plan.missing().forEach(label -> leftOut.put(label, MISSING));
        }
        Set<String> orphans = Set.copyOf(plan.orphans().getOrDefault(self, List.of()));
        for (ForeignFolder stream : store.foreign.streams()) {
            if (!plan.members().contains(self)) {
                leftOut.put(stream.label(), LATE);
            } else if (orphans.contains(stream.label())) {
                leftOut.put(stream.label(), ORPHAN);
            } else if (!plan.listsOmissions()
                    && store.foreign.metaGroups().size() > 1
                    && !store.files.isTaken(stream)) {
                leftOut.put(stream.label(), UNCERTAIN);
            }
        }
        if (!plan.listsOmissions()) {
            takeover.unverified(); // release 0.3.0 did not record what it left out
        }
        takeover.end(leftOut);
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
