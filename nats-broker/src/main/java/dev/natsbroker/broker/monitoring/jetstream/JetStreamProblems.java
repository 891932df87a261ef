package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.LaneFigures;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.disk.UnreadableStream;
import dev.natsbroker.broker.jetstream.journal.JournalFigures;
import dev.natsbroker.broker.jetstream.model.FailureText;
import dev.natsbroker.broker.jetstream.peer.OutdatedServer;
import dev.natsbroker.broker.jetstream.store.StoreDamage;
import dev.natsbroker.broker.monitoring.JetStreamView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/** Lists JetStream's problems, identically for {@code /healthz}, {@code /jsz} and the application's health. */
public final class JetStreamProblems {
    private JetStreamProblems() {}

    /** One human-readable line for each problem; empty if there are none. Waits up to two seconds for the streams. */
    public static List<String> describe(JetStreamView view) {
        LaneInquiry inquiry = new LaneInquiry();
        Map<StreamEntry, StreamFigures> figures = inquiry.ask(allStreams(view.engine()), StreamFigures::of);
        Collection<LaneFigures> lanes = inquiry.lanes(view.engine()).values();
        return find(view, inquiry, lanes, figures).stream()
                .map(problem ->
                        problem.detail().isEmpty() ? problem.error() : problem.error() + ": " + problem.detail())
                .toList();
    }

    /**
     * All streams of all accounts.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static List<StreamEntry> allStreams(JetStream engine) {
        List<StreamEntry> all = new ArrayList<>();
        for (JetStreamAccount account : engine.accounts()) {
            all.addAll(account.snapshot());
        }
        return all;
    }

    /**
     * All problems: of the server, of stored streams, and of the streams in {@code figures}.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static List<JetStreamProblem> find(
            JetStreamView view,
            LaneInquiry inquiry,
            Collection<LaneFigures> lanes,
            Map<StreamEntry, StreamFigures> figures) {
        JetStream engine = view.engine();
        List<JetStreamProblem> problems = new ArrayList<>(failedWrites(engine));
        problems.addAll(ofCluster(inquiry.cluster(view), (account, stream) -> true));
        problems.addAll(ofTakeover(view));
        problems.addAll(fullDisk(lanes));
        problems.addAll(unreadable(engine, (account, stream) -> true));
        problems.addAll(ofStreams(figures));
        inquiry.silentLanes().forEach(lane -> problems.add(silent(lane)));
        return problems;
    }

    /**
     * What keeps the server from being current with the meta group, or else with the streams that {@code wanted} selects.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static List<JetStreamProblem> ofCluster(
            @Nullable ClusterFigures cluster, BiPredicate<String, String> wanted) {
        if (cluster == null) {
            return List.of();
        }
        if (!cluster.outdatedServers().isEmpty()) {
            OutdatedServer server = cluster.outdatedServers().get(0);
            return List.of(JetStreamProblem.ofServer("JetStream: " + server.describe(), ""));
        }
        String ofMeta = cluster.metaProblem();
        if (ofMeta != null) {
            return List.of(JetStreamProblem.ofServer(ofMeta, ""));
        }
        List<JetStreamProblem> problems = new ArrayList<>();
        cluster.streamProblems().forEach((key, problem) -> {
            if (wanted.test(key.account(), key.name())) {
                problems.add(JetStreamProblem.ofStream(key.account(), key.name(), "is not current: " + problem, ""));
            }
        });
        return problems;
    }

    /**
     * A takeover of nats-server's store that is in progress, or has left a stream out.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static List<JetStreamProblem> ofTakeover(JetStreamView view) {
        String problem = view.takeoverProblem();
        return problem == null ? List.of() : List.of(JetStreamProblem.ofServer(problem, ""));
    }

    /**
     * Write failures, from which the server has not recovered yet; a restart may fix them.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static List<JetStreamProblem> failedWrites(JetStream engine) {
        return engine.failures().stream()
                .map(failure -> JetStreamProblem.ofServer(
                        "JetStream accepts no more writes to file streams until they are recovered", failure))
                .toList();
    }

    /**
     * The problem of a full disk, if a lane has one.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static List<JetStreamProblem> fullDisk(Collection<LaneFigures> lanes) {
        JournalFigures journals =
                lanes.stream().map(LaneFigures::journal).reduce(JournalFigures.NONE, JournalFigures::plus);
        return journals.full()
                ? List.of(JetStreamProblem.ofServer(
                        "JetStream accepts no writes to file streams because " + lackOfSpace(journals.writeError()),
                        ""))
                : List.of();
    }

    private static String lackOfSpace(@Nullable Throwable error) {
        return error == null ? "the disk is full" : "the disk refuses them: " + FailureText.of(error);
    }

    /**
     * The unreadable stored streams that {@code wanted} selects.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static List<JetStreamProblem> unreadable(JetStream engine, BiPredicate<String, String> wanted) {
        List<JetStreamProblem> problems = new ArrayList<>();
        for (UnreadableStream each : engine.unreadable()) {
            if (wanted.test(each.account(), each.name())) {
                problems.add(JetStreamProblem.ofStream(
                        each.account(),
                        each.name(),
                        "could not be recovered",
                        each.problem() + " [" + each.directory() + "]"));
            }
        }
        return problems;
    }

    /**
     * The problems of streams that are served.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static List<JetStreamProblem> ofStreams(Map<StreamEntry, StreamFigures> figures) {
        List<JetStreamProblem> problems = new ArrayList<>(damaged(figures));
        problems.addAll(unwritable(figures));
        return problems;
    }

    /**
     * The streams that have lost data. Damage that an earlier run has reported is not new.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static List<JetStreamProblem> damaged(Map<StreamEntry, StreamFigures> figures) {
        List<JetStreamProblem> problems = new ArrayList<>();
        figures.forEach((entry, stream) -> {
            StoreDamage damage = stream.damage();
            if (damage != null && !damage.reports().isEmpty()) {
                String text =
                        "is damaged: " + damage.messages() + " messages lost, " + damage.bytes() + " bytes unreadable";
                problems.add(of(entry, text, String.join("; ", damage.reports())));
            }
        });
        return problems;
    }

    /**
     * The streams that accept no writes.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static List<JetStreamProblem> unwritable(Map<StreamEntry, StreamFigures> figures) {
        List<JetStreamProblem> problems = new ArrayList<>();
        figures.forEach((entry, stream) -> {
            Throwable error = stream.writeError();
            if (stream.failed()) {
                problems.add(of(
                        entry,
                        "accepts no more writes because one has failed",
                        error == null ? "see the server's log" : FailureText.of(error)));
            } else if (stream.full()) {
                problems.add(of(entry, "accepts no writes because " + lackOfSpace(error), ""));
            }
        });
        return problems;
    }

    private static JetStreamProblem of(StreamEntry entry, String what, String detail) {
        return JetStreamProblem.ofStream(entry.account().name(), entry.name(), what, detail);
    }

    /**
     * The problem of a lane that does not respond.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static JetStreamProblem silent(String lane) {
        return JetStreamProblem.ofServer(
                "JetStream lane " + lane + " did not respond within " + LaneInquiry.TIMEOUT.toSeconds() + "s", "");
    }
}
