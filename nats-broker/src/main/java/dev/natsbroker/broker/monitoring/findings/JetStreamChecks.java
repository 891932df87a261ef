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
        JetStreamProblems.ofTakeover(view).forEach(this::incompleteTakeover);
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
                "Check the server's disk and CPU load. /stacksz shows what the JetStream thread (lane) is doing."
                        + " If the finding persists, restart the server.");
    }

    private void incompleteTakeover(JetStreamProblem problem) {
        inspection.addImpairment(inspection
                .server()
                .part("does not serve all that nats-server has left") // in the id, which must be the same in all
                // releases
                .problem(FindingKind.TAKEOVER_INCOMPLETE, "has not finished taking over the data of nats-server")
                .because(causeOf(problem))
                .remedy("Start any server that the takeover is waiting for. If all are running, check their logs."));
    }

    private void store(Collection<LaneFigures> lanes) {
        ofServer(
                JetStreamProblems.failedWrites(engine),
                FindingKind.STORE_FAILED,
                "has failed to write to its disk",
                "Repair the disk, or raise the limit of open files if the error names it."
                        + " The server then recovers automatically."
                        + " If the store's directory was moved, move aside any new directory in its place, and move back the original."
                        + " If files were deleted or replaced while the server was running, restart it, and restore the missing data from a backup.");
        new StorageChecks(inspection)
                .server(
                        engine,
                        lanes.stream().map(LaneFigures::journal).reduce(JournalFigures.NONE, JournalFigures::plus));
        ofStreams(
                JetStreamProblems.unreadable(engine, (account, stream) -> true),
                "Stop the server, replace the stream's directory by a backup or move it out of the store, and start the server."
                        + " If a newer release wrote the stream, start that release instead.");
        ofServer(
                missingStreams(engine.keptEntries()),
                FindingKind.STREAM_FAILED,
                "is missing a stream",
                "Put the stream's directory back, and restart the server. To discard the changes instead, delete the kept file.");
        if (inspection.view().options().authorization().operator().resolver() == null) {
            engine.waitingAccounts().forEach(this::notServed); // a resolver fetches an account when it is needed
        }
    }

    /** Not part of the health, so that a server from which a stream was removed on purpose still gets its clients. */
    private static List<JetStreamProblem> missingStreams(List<Path> kept) {
        return kept.isEmpty()
                ? List.of()
                : List.of(JetStreamProblem.ofServer(
                        "A stream was not found at startup, so its latest changes are kept in a file",
                        kept.get(0) + (kept.size() > 1 ? " and " + (kept.size() - 1) + " more" : "")));
    }

    private void notServed(String account) {
        inspection.add(
                inspection
                        .server()
                        .part(account)
                        .warning(FindingKind.ACCOUNT_NOT_SERVED, "does not serve the streams of account " + account)
                        .because(
                                "The store contains streams of this account, but the configuration has no account of that name with JetStream enabled.")
                        .remedy(
                                "If the account was renamed, or JetStream was disabled for it by mistake, restore its configuration."));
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
                "Free space on the disk, or remove the cause that the server's log reports. The stream then resumes automatically.");
        ofStreams(
                JetStreamProblems.damaged(figures),
                "Check the disk. Publish the lost messages again, and create lost consumers again."
                        + " Then restart the server to clear this finding.");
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
