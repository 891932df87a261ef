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
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Paging;
import dev.natsbroker.broker.monitoring.Query;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The page {@code /jsz}: JetStream of the server. Thread-safe; waits up to two seconds for the streams. */
public final class Jsz {
    private static final int BAD_REQUEST = 400;

    /** The response of every server but the meta leader to {@code leader-only}. In the system account they do not respond. */
    public static final Page NOT_LEADER = Page.text(BAD_REQUEST, "filtered response: not leader");

    private final BrokerView view;
    private final UnaryOperator<String> accountNames;

    /** @param accountNames maps an account id to its human-readable name */
    public Jsz(BrokerView view, UnaryOperator<String> accountNames) {
        this.view = view;
        this.accountNames = accountNames;
    }

    public Page read(Query query) {
        JszOptions options = JszOptions.of(query);
        JetStreamView jetStream = view.jetStream();
        if (jetStream == null) {
            return options.metaLeaderOnly() ? NOT_LEADER : Page.json(disabled());
        }
        JetStreamVarz general = JetStreamVarz.of(jetStream);
        boolean follows = general.cluster() != null && !general.leader().equals(view.serverName());
        return options.metaLeaderOnly() && follows ? NOT_LEADER : Page.json(read(jetStream, general, options));
    }

    private JsonObject disabled() {
        return new JsonObject()
                .inline(JetStreamVarz.Stats.NONE)
                .with("server_id", view.serverId())
                .with("now", view.now())
                .with("disabled", true)
                .with("config", Map.of("max_memory", 0, "max_storage", 0))
                .inline(totals(0, List.of(), List.of(), false))
                .with("total", 0);
    }

    private JsonObject read(JetStreamView jetStream, JetStreamVarz general, JszOptions options) {
        JetStream engine = jetStream.engine();
        LaneInquiry inquiry = new LaneInquiry();
        Collection<LaneFigures> lanes = inquiry.lanes(engine).values();
        List<StreamEntry> streams = JetStreamProblems.allStreams(engine);
        Map<StreamEntry, StreamFigures> figures = inquiry.ask(streams, StreamFigures::of);
        List<FollowedStream> followed = inquiry.followed(jetStream, (account, stream) -> true);
        List<JsonObject> details = chosen(engine, options).stream()
                .map(account -> detail(account, options, inquiry, followed))
                .toList();
        List<JetStreamProblem> problems = JetStreamProblems.find(jetStream, inquiry, lanes, figures);
        ClusterFigures cluster = inquiry.cluster(jetStream);
        List<String> unserved = engine.waitingAccounts().stream().sorted().toList();
        return new JsonObject()
                .inline(general.stats())
                .with("server_id", view.serverId())
                .with("now", view.now())
                .with("config", general.config(true))
                .with("limits", general.limits())
                .inline(totals(streams.size(), figures.values(), followed, options.raft()))
                .withNonEmpty("meta_cluster", general.meta(true))
                .withNonEmpty("account_details", details)
                .with("total", engine.accounts().size())
                // nats-server has none of the following.
                .with("sync", engine.options().syncAlways() ? "always" : "lazy")
                .with("journal", journal(engine.laneCount(), lanes))
                .withNonEmpty("problems", problems)
                .withNonEmpty("catching_up", cluster == null ? null : cluster.catchingUp())
                .withNonEmpty("operations", inquiry.operations(engine))
                .withNonEmpty("unserved_accounts", unserved)
                .withNonEmpty("disk", options.disk() ? diskSpace(engine) : null);
    }

    private static @Nullable Object diskSpace(JetStream engine) {
        long free = engine.usableBytes();
        return free == Long.MAX_VALUE ? null : Map.of("free_bytes", free); // not every file system reports it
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

    /** The sums over all accounts. A standalone server leads all its streams. */
    private static JsonObject totals(
            int ledStreams, Collection<StreamFigures> led, List<FollowedStream> followed, boolean withLeaders) {
        int ledConsumers = led.stream().mapToInt(StreamFigures::consumers).sum();
        int consumers = ledConsumers;
        long messages = led.stream().mapToLong(StreamFigures::messages).sum();
        long bytes = led.stream().mapToLong(StreamFigures::bytes).sum();
        for (FollowedStream stream : followed) {
            consumers += stream.consumers().size();
            messages += stream.info().state().messages();
            bytes += stream.info().state().bytes();
        }
        return new JsonObject()
                .with("streams", ledStreams + followed.size())
                .withNonEmpty("streams_leader", withLeaders ? ledStreams : 0)
                .with("consumers", consumers)
                .withNonEmpty("consumers_leader", withLeaders ? ledConsumers : 0)
                .with("messages", messages)
                .with("bytes", bytes);
    }

    /** The journals of all lanes together. Times are in nanoseconds. */
    private static JsonObject journal(int laneCount, Collection<LaneFigures> lanes) {
        JournalFigures sum = JournalFigures.NONE;
        int waiting = 0;
        for (LaneFigures lane : lanes) {
            sum = sum.plus(lane.journal());
            waiting += lane.waitingAnswers();
        }
        return new JsonObject()
                .with("lanes", laneCount)
                .with("syncs", sum.syncs())
                .with("sync_time", sum.syncNanos())
                .with("max_sync_time", sum.longestSyncNanos())
                .with("waiting", waiting)
                .with("waiting_bytes", sum.waitingBytes())
                .withNonEmpty("overloaded", sum.overloaded());
    }

    private JsonObject detail(
            JetStreamAccount account, JszOptions options, LaneInquiry inquiry, List<FollowedStream> followed) {
        String id = account.name();
        StreamSelection selection = options.selection();
        List<LocalReplica> replicas = options.streams() ? replicas(account, options, inquiry, followed) : List.of();
        List<LocalReplica> selected =
                replicas.stream().filter(selection::includes).toList();
        List<JsonObject> streams = selected.stream()
                .sorted(Comparator.comparing(LocalReplica::name, Utf8Order.INSTANCE))
                .limit(selection.limit())
                .map(each -> stream(id, each.info(), each.consumers(), options))
                .toList();
        return new JsonObject()
                .with("name", accountNames.apply(id))
                .with("id", id)
                .inline(JetStreamVarz.Stats.ofAccount(account.resources()))
                .withNonEmpty("stream_detail", streams)
                .withNonEmpty("selection", selection.isRequested() ? selected(selected.size(), replicas) : null);
    }

    /** The dead letter subjects include those of streams that are not selected. */
    private static JsonObject selected(int total, List<LocalReplica> replicas) {
        List<String> subjects = replicas.stream()
                .flatMap(each -> each.deadLetterSubjects().stream())
                .distinct()
                .sorted()
                .toList();
        return new JsonObject().with("total", total).withNonEmpty("dead_letter_subjects", subjects);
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

    private JsonObject stream(String account, StreamInfo info, List<ConsumerInfo> consumers, JszOptions options) {
        String name = info.config().name();
        ClusterInfo servers = info.cluster();
        List<ConsumerInfo> clients = shown(consumers, false, options);
        JsonObject stream = new JsonObject()
                .with("name", name)
                .with("created", info.created())
                .with("cluster", Objects.requireNonNullElse(servers, ClusterInfo.ledBy(view.serverName())))
                .withNonEmpty("config", options.config() ? info.config() : null)
                .with("state", info.state())
                .withNonEmpty("consumer_detail", clients)
                .withNonEmpty("direct_consumer_detail", shown(consumers, true, options))
                .withNonEmpty("mirror", info.mirror())
                .withNonEmpty("sources", info.sources());
        if (!options.raft() || servers == null) {
            return stream;
        }
        List<JsonObject> groups = clients.stream()
                .map(each -> new JsonObject()
                        .with("name", each.name())
                        .with("raft_group", AssetGroups.ofConsumer(servers, account, name, each.name())))
                .toList();
        return stream.with("stream_raft_group", AssetGroups.ofStream(servers, account, name))
                .withNonEmpty("consumer_raft_groups", groups);
    }

    private static List<ConsumerInfo> shown(List<ConsumerInfo> consumers, boolean direct, JszOptions options) {
        return consumers.stream()
                .filter(each -> Objects.requireNonNull(each.config()).direct() == direct)
                .filter(options.selection()::includes)
                .map(each -> options.config() ? each : each.withoutConfig())
                .toList();
    }
}
