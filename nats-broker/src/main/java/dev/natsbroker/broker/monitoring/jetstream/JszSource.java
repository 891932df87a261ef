package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.cluster.FollowedStream;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.LaneFigures;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamInfos;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.journal.JournalFigures;
import dev.natsbroker.broker.jetstream.model.Utf8Order;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Paging;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Collects {@link Jsz} from a running broker. Thread-safe; waits up to two seconds for the streams. */
public final class JszSource {
    private static final int BAD_REQUEST = 400;

    /** The response of every server but the meta leader to {@code leader-only}. In the system account they do not respond. */
    public static final Page NOT_LEADER = Page.text(BAD_REQUEST, "filtered response: not leader");

    private final BrokerView view;
    private final UnaryOperator<String> accountNames;

    /** @param accountNames maps an account id to its human-readable name */
    public JszSource(BrokerView view, UnaryOperator<String> accountNames) {
        this.view = view;
        this.accountNames = accountNames;
    }

    public Page read(JszOptions options) {
        JetStreamView jetStream = view.jetStream();
        if (jetStream == null) {
            return options.metaLeaderOnly() ? NOT_LEADER : Page.json(disabled());
        }
        JetStreamVarz general = JetStreamVarz.of(jetStream);
        MetaCluster meta = general.meta();
        boolean follows = meta != null && !meta.leader().equals(view.serverName());
        return options.metaLeaderOnly() && follows ? NOT_LEADER : Page.json(read(jetStream, general, options));
    }

    private Jsz disabled() {
        return new Jsz(
                JetStreamVarz.Stats.NONE,
                view.serverId(),
                view.now(),
                true,
                JetStreamVarz.Config.NONE,
                null,
                Jsz.Totals.NONE,
                null,
                List.of(),
                0,
                Jsz.Own.NONE);
    }

    private Jsz read(JetStreamView jetStream, JetStreamVarz general, JszOptions options) {
        JetStream engine = jetStream.engine();
        LaneInquiry inquiry = new LaneInquiry();
        Collection<LaneFigures> lanes = inquiry.lanes(engine).values();
        List<StreamEntry> streams = JetStreamProblems.allStreams(engine);
        Map<StreamEntry, StreamFigures> figures = inquiry.ask(streams, StreamFigures::of);
        List<FollowedStream> followed = inquiry.followed(jetStream, (account, stream) -> true);
        List<Jsz.AccountDetail> details = chosen(engine, options).stream()
                .map(account -> detail(account, options, inquiry, followed))
                .toList();
        return new Jsz(
                general.stats(),
                view.serverId(),
                view.now(),
                false,
                general.config(),
                general.limits(),
                withFollowed(totals(streams, figures, options.raft()), followed),
                general.meta(),
                details,
                engine.accounts().size(),
                own(
                        engine,
                        lanes,
                        JetStreamProblems.find(jetStream, inquiry, lanes, figures),
                        inquiry.cluster(jetStream),
                        inquiry,
                        options.disk()));
    }

    private static Jsz.Own own(
            JetStream engine,
            Collection<LaneFigures> lanes,
            List<JetStreamProblem> problems,
            @Nullable ClusterFigures cluster,
            LaneInquiry inquiry,
            boolean withDisk) {
        return new Jsz.Own(
                syncMode(engine),
                journal(engine.laneCount(), lanes),
                problems,
                cluster == null ? List.of() : cluster.catchingUp(),
                inquiry.operations(engine),
                engine.waitingAccounts().stream().sorted().toList(),
                withDisk ? diskSpace(engine) : null);
    }

    private static Jsz.@Nullable DiskSpace diskSpace(JetStream engine) {
        long free = engine.usableBytes();
        return free == Long.MAX_VALUE ? null : new Jsz.DiskSpace(free); // not every file system reports it
    }

    /** {@code always} or {@code lazy}. */
    static String syncMode(JetStream engine) {
        return engine.options().syncAlways() ? "always" : "lazy";
    }

    private static List<JetStreamAccount> chosen(JetStream engine, JszOptions options) {
        if (!options.account().isEmpty()) {
            JetStreamAccount account = engine.account(options.account());
            return account == null ? List.of() : List.of(account);
        }
        if (!options.accounts()) {
            return List.of();
        }
        List<JetStreamAccount> all = engine.accounts().stream()
                .sorted(Comparator.comparing(JetStreamAccount::name))
                .toList();
        return Paging.page(all, options.offset(), options.limit());
    }

    private static Jsz.Totals totals(
            List<StreamEntry> streams, Map<StreamEntry, StreamFigures> figures, boolean leaders) {
        int consumers = 0;
        long messages = 0;
        long bytes = 0;
        for (StreamFigures stream : figures.values()) {
            consumers += stream.consumers();
            messages += stream.messages();
            bytes += stream.bytes();
        }
        return new Jsz.Totals(
                streams.size(), leaders ? streams.size() : 0, consumers, leaders ? consumers : 0, messages, bytes);
    }

    private static Jsz.Totals withFollowed(Jsz.Totals led, List<FollowedStream> followed) {
        return new Jsz.Totals(
                led.streams() + followed.size(),
                led.streamsLeader(),
                led.consumers()
                        + followed.stream()
                                .mapToInt(each -> each.consumers().size())
                                .sum(),
                led.consumersLeader(),
                led.messages()
                        + followed.stream()
                                .mapToLong(each -> each.info().state().messages())
                                .sum(),
                led.bytes()
                        + followed.stream()
                                .mapToLong(each -> each.info().state().bytes())
                                .sum());
    }

    private static Jsz.Journal journal(int laneCount, Collection<LaneFigures> lanes) {
        JournalFigures sum = JournalFigures.NONE;
        int waiting = 0;
        for (LaneFigures lane : lanes) {
            sum = sum.plus(lane.journal());
            waiting += lane.waitingAnswers();
        }
        return new Jsz.Journal(
                laneCount,
                sum.syncs(),
                sum.syncNanos(),
                sum.longestSyncNanos(),
                waiting,
                sum.waitingBytes(),
                sum.overloaded());
    }

    private Jsz.AccountDetail detail(
            JetStreamAccount account, JszOptions options, LaneInquiry inquiry, List<FollowedStream> followed) {
        String id = account.name();
        StreamSelection selection = options.selection();
        List<LocalReplica> replicas = options.streams() ? replicas(account, options, inquiry, followed) : List.of();
        List<LocalReplica> selected =
                replicas.stream().filter(selection::includes).toList();
        List<Jsz.StreamDetail> streams = selected.stream()
                .sorted(Comparator.comparing(LocalReplica::name, Utf8Order.INSTANCE))
                .limit(selection.limit())
                .map(each -> stream(id, each.info(), each.consumers(), options))
                .toList();
        return new Jsz.AccountDetail(
                accountNames.apply(id),
                id,
                JetStreamVarz.Stats.ofAccount(account.resources()),
                streams,
                selection.isRequested() ? new Jsz.Selected(selected.size(), deadLetterSubjects(replicas)) : null);
    }

    private static List<String> deadLetterSubjects(List<LocalReplica> replicas) {
        return replicas.stream()
                .flatMap(each -> each.deadLetterSubjects().stream())
                .distinct()
                .sorted()
                .toList();
    }

    private static List<LocalReplica> replicas(
            JetStreamAccount account, JszOptions options, LaneInquiry inquiry, List<FollowedStream> followed) {
        StreamSelection selection = options.selection();
        List<StreamEntry> named = account.snapshot().stream()
                .filter(each -> selection.includesName(each.name()))
                .toList();
        List<LocalReplica> replicas = new ArrayList<>(
                inquiry.ask(named, consumers -> led(consumers, options)).values());
        followed.stream()
                .filter(each -> !options.streamLeaderOnly() && each.account().equals(account.name()))
                .map(each -> new LocalReplica(each.info(), options.consumers() ? each.consumers() : List.of(), false))
                .filter(each -> selection.includesName(each.name()))
                .forEach(replicas::add);
        return replicas;
    }

    /** Called on the stream's lane. */
    private static LocalReplica led(StreamConsumers consumers, JszOptions options) {
        List<ConsumerInfo> shown = consumers.all().stream()
                .filter(each -> options.consumers()
                        && (options.directConsumers() || !each.config().direct()))
                .map(each -> each.info(each.config()))
                .toList();
        return new LocalReplica(StreamInfos.of(consumers), shown, true);
    }

    private Jsz.StreamDetail stream(String account, StreamInfo info, List<ConsumerInfo> consumers, JszOptions options) {
        String name = info.config().name();
        ClusterInfo servers = info.cluster();
        List<ConsumerInfo> clients = shown(consumers, false, options);
        String group = "";
        List<Jsz.ConsumerGroup> ofConsumers = new ArrayList<>();
        if (options.raft() && servers != null) {
            group = AssetGroups.ofStream(servers, account, name);
            clients.forEach(each -> ofConsumers.add(
                    new Jsz.ConsumerGroup(each.name(), AssetGroups.ofConsumer(servers, account, name, each.name()))));
        }
        return new Jsz.StreamDetail(
                name,
                info.created(),
                Objects.requireNonNullElse(servers, ClusterInfo.ledBy(view.serverName())),
                options.config() ? info.config() : null,
                info.state(),
                clients,
                shown(consumers, true, options),
                info.mirror(),
                info.sources(),
                group,
                ofConsumers);
    }

    private static List<ConsumerInfo> shown(List<ConsumerInfo> consumers, boolean direct, JszOptions options) {
        return consumers.stream()
                .filter(each -> Objects.requireNonNull(each.config()).direct() == direct)
                .filter(options.selection()::includes)
                .map(each -> options.config() ? each : each.withoutConfig())
                .toList();
    }
}
