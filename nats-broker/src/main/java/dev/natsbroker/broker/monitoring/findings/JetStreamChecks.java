package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.LaneFigures;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.journal.JournalFigures;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblem;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.monitoring.jetstream.LaneInquiry;
import dev.natsbroker.broker.monitoring.jetstream.StreamFigures;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects JetStream's state from its lanes for the checks, and makes a finding of each problem that fails {@code /healthz}. */
final class JetStreamChecks {
    private final Inspection inspection;
    private final JetStreamView view;
    private final JetStream engine;
    private final LaneInquiry inquiry = new LaneInquiry();

    JetStreamChecks(Inspection inspection, JetStreamView view) {
        this.inspection = inspection;
        this.view = view;
        this.engine = view.engine();
    }

    void run() {
        ofServer(
                JetStreamProblems.ofTakeover(view),
                FindingKind.TAKEOVER_INCOMPLETE,
                "does not serve all that nats-server has left",
                "Read its log, which says what the takeover waits for.");
        if (!inspection.view().isRunning()) {
            inspection.skip("JetStream", "The server is starting or stopping.");
            return;
        }
        List<JetStreamAccount> accounts = engine.accounts().stream()
                .filter(account -> inspection.covers(account.name()))
                .toList();
        Collection<LaneFigures> lanes = inquiry.lanes(engine).values();
        ClusterFigures cluster = inquiry.cluster(view);
        AssetInventory inventory = inquiry.onControlLane(engine, () -> AssetInventory.of(view, accounts));
        store(lanes);
        if (inventory != null) {
            new StorageChecks(inspection).accounts(accounts, inventory);
            if (cluster != null) {
                new ClusterChecks(inspection, cluster, inventory).run();
            }
            streams(accounts, inventory);
        } else {
            inspection.skip("streams and consumers", "The server did not list them in time.");
        }
        ofServer(
                inquiry.silentLanes().stream().map(JetStreamProblems::silent).toList(),
                FindingKind.STORE_FAILED,
                "has streams that do not respond",
                "Check its disk and its load. /stacksz shows what the thread does. If it stays so, restart the server.");
    }

    private void store(Collection<LaneFigures> lanes) {
        ofServer(
                JetStreamProblems.failedWrites(engine),
                FindingKind.STORE_FAILED,
                "has failed to write to its disk",
                "Repair the disk, raise the limit of open files, or move back what was moved: the server then recovers by itself."
                        + " If the server has created that directory anew, move the new one aside first."
                        + " If files of the store were deleted or replaced, restart it, and restore what it then lacks from a backup.");
        new StorageChecks(inspection)
                .server(
                        engine,
                        lanes.stream().map(LaneFigures::journal).reduce(JournalFigures.NONE, JournalFigures::plus));
        ofStreams(
                JetStreamProblems.unreadable(engine, (account, stream) -> true),
                "Stop the server, replace the stream's directory by a backup or move it out of the store, and start the server."
                        + " If a newer version wrote it, start that version instead.");
        ofServer(
                missingStreams(engine.keptEntries()),
                FindingKind.STREAM_FAILED,
                "is missing a stream",
                "Bring the stream's directory back and restart the server, or delete the kept file to give its changes up.");
        if (inspection.view().options().authorization().operator().resolver() == null) {
            engine.waitingAccounts().forEach(this::notServed); // a resolver fetches an account when it is needed
        }
    }

    /** Not part of the health, so that a server from which a stream was removed on purpose still gets its clients. */
    private static List<JetStreamProblem> missingStreams(List<Path> kept) {
        return kept.isEmpty()
                ? List.of()
                : List.of(JetStreamProblem.ofServer(
                        "The last changes of streams that the start has not found are kept",
                        kept.get(0) + (kept.size() > 1 ? " and " + (kept.size() - 1) + " more" : "")));
    }

    private void notServed(String account) {
        inspection.add(inspection
                .server()
                .part(account)
                .warning(FindingKind.ACCOUNT_NOT_SERVED, "does not serve the streams of account " + account)
                .because("They are stored, but no account of that name has JetStream.")
                .remedy("If the account was renamed or has lost JetStream by mistake, restore its configuration."));
    }

    private void streams(List<JetStreamAccount> accounts, AssetInventory inventory) {
        List<StreamEntry> entries = accounts.stream()
                .flatMap(account -> account.snapshot().stream())
                .filter(entry -> entry.stream() != null)
                .toList();
        Map<StreamEntry, LedStream> led = inquiry.ask(entries, LedStream::of);
        Map<StreamEntry, StreamFigures> figures = new LinkedHashMap<>();
        led.forEach((entry, stream) -> figures.put(entry, stream.figures()));
        ofStreams(
                JetStreamProblems.unwritable(figures),
                "Free space on the disk, or remove the cause that the server's log names. The stream then continues by itself.");
        ofStreams(
                JetStreamProblems.damaged(figures),
                "Check the disk. Publish the lost messages again, and create lost consumers again. A restart of the server then ends this finding.");
        new StreamChecks(inspection, inventory, led).run();
        inspection.run("partitions", () -> new PartitionChecks(inspection, view, inventory, led).run(accounts));
        for (JetStreamAccount account : accounts) {
            Set<StreamEntry> unanswered = new HashSet<>(account.snapshot());
            unanswered.removeAll(led.keySet());
            if (!unanswered.isEmpty() && entries.stream().anyMatch(unanswered::contains)) {
                inspection.skip("some streams and consumers", "They did not respond in time.");
            }
        }
    }

    private void ofServer(List<JetStreamProblem> problems, FindingKind kind, String what, String remedy) {
        for (JetStreamProblem problem : problems) {
            inspection.addImpairment(inspection
                    .server()
                    .part(what)
                    .problem(kind, what)
                    .because(causeOf(problem))
                    .remedy(remedy));
        }
    }

    private void ofStreams(List<JetStreamProblem> problems, String remedy) {
        String server = inspection.view().serverName();
        for (JetStreamProblem problem : problems) {
            inspection.add(Affected.stream(problem.account(), problem.stream())
                    .on(server)
                    .problem(FindingKind.STREAM_FAILED, "is unhealthy on " + server)
                    .because(causeOf(problem))
                    .remedy(remedy));
        }
    }

    /** Details name the server's files, which are not for an account to see. */
    private String causeOf(JetStreamProblem problem) {
        boolean hasDetail = inspection.isOfSystem() && !problem.detail().isEmpty();
        return problem.error() + (hasDetail ? ": " + problem.detail() : "") + '.';
    }
}
