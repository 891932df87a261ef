package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.jetstream.cluster.FollowedStream;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.LaneFigures;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblem;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.monitoring.jetstream.LaneInquiry;
import dev.natsbroker.broker.monitoring.jetstream.StreamFigures;
import dev.natsbroker.broker.runtime.Moment;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the server's health: whether it accepts clients, and whether JetStream serves all stored streams and accepts writes. Client errors,
 * and assets that have reached their own limits, do not affect health.
 */
public final class HealthCheck {
    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
    private static final int NOT_READY = 500;
    private static final int UNAVAILABLE = 503;

    /** Elections, and catching up after a restart, are over by then. */
    private static final Duration SETTLING = Duration.ofMinutes(1);

    private final BrokerView view;
    private final ServerLog log;
    private volatile @Nullable Moment unsettledSince;

    public HealthCheck(BrokerView view, ServerLog log) {
        this.view = view;
        this.log = log;
    }

    public Page check(Query query) {
        if (query.flag("js-enabled")) {
            log.warn("Healthcheck: js-enabled deprecated, use js-enabled-only instead");
        }
        boolean enabledOnly = query.flag("js-enabled") | query.flag("js-enabled-only");
        boolean serverOnly = query.flag("js-server-only");
        boolean metaOnly = query.flag("js-meta-only");
        boolean needsRemotes = query.flag("leaf-remotes-connected");
        boolean needsOperator = query.flag("operators-valid");
        boolean details = query.flag("details");
        if (isGiven(query, "stream") && !isGiven(query, "account")) {
            return incomplete("account", "stream", details);
        }
        if (isGiven(query, "consumer") && !isGiven(query, "stream")) {
            return incomplete("stream", "consumer", details);
        }
        JetStreamView jetStream = view.jetStream();
        List<JetStreamProblem> ofTakeover = jetStream == null ? List.of() : JetStreamProblems.ofTakeover(jetStream);
        if (!ofTakeover.isEmpty() && !(view.isRunning() && (enabledOnly || serverOnly || isGiven(query, "account")))) {
            return answer(ofTakeover, details);
        }
        if (!view.isRunning() || view.isLameDuck()) {
            return failed(NOT_READY, "CONNECTION", "failed to be ready for connections after 1ms: server", details);
        }

        List<Healthz.Problem> asked = Stream.concat(
                        needsRemotes ? ofRemotes() : Stream.empty(),
                        Stream.ofNullable(needsOperator ? view.operatorProblem() : null))
                .map(error -> Healthz.Problem.of("CONNECTION", error))
                .toList();
        if (!asked.isEmpty()) {
            return unavailable(UNAVAILABLE, asked, details);
        }
        if (jetStream == null) {
            return answer(ofMemory(), details);
        }
        Asset asset = Asset.of(query);
        if (!enabledOnly && !serverOnly) {
            List<JetStreamProblem> ofCluster = JetStreamProblems.ofCluster(
                    new LaneInquiry().cluster(jetStream),
                    (account, stream) -> !metaOnly && asset.includes(account, stream));
            if (!ofCluster.isEmpty()) {
                return unsettled(ofCluster, details);
            }
            unsettledSince = null;
        }
        boolean skipsStreams = enabledOnly || serverOnly || metaOnly && jetStream.cluster() != null;
        List<FollowedStream> followed = skipsStreams || asset.stream().isEmpty()
                ? List.of()
                : new LaneInquiry().followed(jetStream, asset::includes);
        if (followed.stream().anyMatch(stream -> lacksConsumer(stream, asset))) {
            return unavailable(NOT_FOUND, List.of(missingConsumer(asset)), details);
        }
        return check(jetStream.engine(), skipsStreams || !followed.isEmpty(), asset, details);
    }

    /** Probes meet this in each rolling restart, so it is a warning only if it lasts. */
    private Page unsettled(List<JetStreamProblem> problems, boolean details) {
        Moment now = Moment.now(view.clients().clock());
        Moment since = Objects.requireNonNullElse(unsettledSince, now);
        unsettledSince = since;
        Level level = since.until(now).compareTo(SETTLING) < 0 ? Level.INFO : Level.WARN;
        noteFailure(level, details, problems.size(), problems.get(0).error());
        return page(
                UNAVAILABLE,
                Healthz.unavailable(problems.stream().map(HealthCheck::shown).toList(), details));
    }

    private static boolean lacksConsumer(FollowedStream stream, Asset asset) {
        return !asset.consumer().isEmpty()
                && stream.consumers().stream()
                        .noneMatch(consumer -> consumer.name().equals(asset.consumer()));
    }

    private Stream<String> ofRemotes() {
        ServersView servers = view.servers();
        return servers == null
                ? Stream.empty()
                : servers.unconnectedRemotes().stream()
                        .map(HealthCheck::notConnected)
                        .sorted();
    }

    private static String notConnected(LeafRemoteOptions remote) {
        String account = Objects.requireNonNullElse(remote.account(), BrokerOptions.GLOBAL_ACCOUNT);
        String urls = remote.urls().stream().map(url -> quote(url.toString())).collect(Collectors.joining(" "));
        return "leafnode remote for account " + quote(account) + " (urls=[" + urls + "]) is not connected";
    }

    private List<JetStreamProblem> ofMemory() {
        String problem = view.memoryTrouble();
        return problem == null ? List.of() : List.of(JetStreamProblem.ofServer(problem, ""));
    }

    /** The requested account, stream and consumer; empty for all. */
    private record Asset(String account, String stream, String consumer) {
        static Asset of(Query query) {
            return new Asset(query.text("account"), query.text("stream"), query.text("consumer"));
        }

        boolean includes(String itsAccount, String itsStream) {
            return (account.isEmpty() || account.equals(itsAccount)) && (stream.isEmpty() || stream.equals(itsStream));
        }
    }

    private Page check(JetStream engine, boolean serverOnly, Asset asset, boolean details) {
        LaneInquiry inquiry = new LaneInquiry();
        List<JetStreamProblem> problems = new ArrayList<>(ofMemory());
        problems.addAll(JetStreamProblems.failedWrites(engine));
        Collection<LaneFigures> lanes = inquiry.lanes(engine).values();
        if (!serverOnly) {
            problems.addAll(JetStreamProblems.fullDisk(lanes)); // a restart does not free disk space
            List<JetStreamProblem> unreadable = JetStreamProblems.unreadable(engine, asset::includes);
            Healthz.Problem missing = unreadable.isEmpty() ? missing(engine, asset) : null;
            if (missing != null) {
                return unavailable(NOT_FOUND, List.of(missing), details);
            }
            problems.addAll(unreadable);
            problems.addAll(ofStreams(engine, inquiry, asset));
        }
        inquiry.silentLanes().forEach(lane -> problems.add(JetStreamProblems.silent(lane)));
        return answer(problems, details);
    }

    private Page answer(List<JetStreamProblem> problems, boolean details) {
        return problems.isEmpty()
                ? page(OK, Healthz.OK)
                : unavailable(
                        UNAVAILABLE, problems.stream().map(HealthCheck::shown).toList(), details);
    }

    private static Healthz.Problem shown(JetStreamProblem problem) {
        return new Healthz.Problem(problem.type(), problem.account(), problem.stream(), "", problem.error());
    }

    private static List<JetStreamProblem> ofStreams(JetStream engine, LaneInquiry inquiry, Asset asset) {
        List<StreamEntry> streams = JetStreamProblems.allStreams(engine).stream()
                .filter(entry -> asset.includes(entry.account().name(), entry.name()))
                .toList();
        return JetStreamProblems.ofStreams(inquiry.ask(streams, StreamFigures::of));
    }

    /** The problem if the requested asset does not exist, or null. */
    private static Healthz.@Nullable Problem missing(JetStream engine, Asset asset) {
        String name = asset.account();
        if (name.isEmpty()) {
            return null;
        }
        JetStreamAccount account = engine.account(name);
        if (account == null) {
            return new Healthz.Problem("ACCOUNT", name, "", "", "JetStream account " + quote(name) + " not found");
        }
        return asset.stream().isEmpty() ? null : missing(account, asset);
    }

    private static Healthz.@Nullable Problem missing(JetStreamAccount account, Asset asset) {
        StreamEntry stream = account.snapshot().stream()
                .filter(entry -> entry.name().equals(asset.stream()))
                .findFirst()
                .orElse(null);
        if (stream == null) {
            String error =
                    "JetStream stream " + quote(asset.stream()) + " not found on account " + quote(asset.account());
            return new Healthz.Problem("STREAM", asset.account(), asset.stream(), "", error);
        }
        StreamConsumers consumers = stream.consumers();
        boolean isThere = asset.consumer().isEmpty() || consumers != null && consumers.find(asset.consumer()) != null;
        return isThere ? null : missingConsumer(asset);
    }

    private static Healthz.Problem missingConsumer(Asset asset) {
        String error = "JetStream consumer " + quote(asset.consumer()) + " not found for stream "
                + quote(asset.stream()) + " on account " + quote(asset.account());
        return new Healthz.Problem("CONSUMER", asset.account(), asset.stream(), asset.consumer(), error);
    }

    private static String quote(String name) {
        return Subjects.quote(name);
    }

    private Page unavailable(int status, List<Healthz.Problem> problems, boolean details) {
        noteFailure(Level.WARN, details, problems.size(), problems.get(0).error());
        return page(status, Healthz.unavailable(problems, details));
    }

    private void noteFailure(Level level, boolean details, int count, String first) {
        log.write(level, "Healthcheck failed: " + (details ? count + " errors" : Subjects.quote(first)));
    }

    private static boolean isGiven(Query query, String name) {
        return !query.text(name).isEmpty();
    }

    private Page incomplete(String missing, String checked, boolean details) {
        String error = "\"" + missing + "\" must not be empty when checking " + checked + " health";
        return failed(BAD_REQUEST, "BAD_REQUEST", error, details);
    }

    private Page failed(int status, String type, String error, boolean details) {
        noteFailure(status == NOT_READY ? Level.INFO : Level.WARN, details, 1, error);
        return page(status, Healthz.failed(type, error, details));
    }

    private static Page page(int status, Healthz healthz) {
        return new Page(status, Page.JSON, GoJson.compact(healthz));
    }
}
