package dev.natsbroker.broker.monitoring.jetstream;

import dev.natsbroker.broker.jetstream.cluster.FollowedStream;
import dev.natsbroker.broker.jetstream.engine.ConsumerEntry;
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
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.Paging;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Collects {@link Jsz} from a running broker. Thread-safe; waits up to two seconds for the streams. */
public final class JszSource {
    private final BrokerView view;

    public JszSource(BrokerView view) {
        this.view = view;
    }

    public Jsz read(JszOptions options) {
        JetStreamView jetStream = view.jetStream();
        return jetStream == null ? disabled() : read(jetStream, options);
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

    private Jsz read(JetStreamView jetStream, JszOptions options) {
        JetStream engine = jetStream.engine();
        LaneInquiry inquiry = new LaneInquiry();
        Collection<LaneFigures> lanes = inquiry.lanes(engine).values();
        List<StreamEntry> streams = JetStreamProblems.allStreams(engine);
        Map<StreamEntry, StreamFigures> figures = inquiry.ask(streams, StreamFigures::of);
        List<FollowedStream> followed = inquiry.followed(jetStream, (account, stream) -> true);
        JetStreamVarz general = JetStreamVarz.of(jetStream);
        MetaCluster meta = general.meta();
        boolean showsAccounts =
                !options.metaLeaderOnly() || meta == null || meta.leader().equals(view.serverName());
        List<Jsz.AccountDetail> details = showsAccounts
                ? chosen(engine, options).stream()
                        .map(account -> detail(account, jetStream, options, inquiry, followed))
                        .toList()
                : List.of();
        return new Jsz(
                general.stats(),
                view.serverId(),
                view.now(),
                false,
                general.config(),
                general.limits(),
                withFollowed(totals(streams, figures, options.raft()), followed),
                meta,
                details,
                engine.accounts().size(),
                own(engine, lanes, JetStreamProblems.find(jetStream, inquiry, lanes, figures)));
    }

    private static Jsz.Own own(JetStream engine, Collection<LaneFigures> lanes, List<JetStreamProblem> problems) {
        return new Jsz.Own(
                syncMode(engine),
                journal(engine.laneCount(), lanes),
                problems,
                engine.waitingAccounts().stream().sorted().toList());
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
            JetStreamAccount account,
            JetStreamView jetStream,
            JszOptions options,
            LaneInquiry inquiry,
            List<FollowedStream> followed) {
        List<Jsz.StreamDetail> streams = new ArrayList<>();
        if (options.streams()) {
            streams.addAll(inquiry.ask(account.snapshot(), consumers -> stream(consumers, options))
                    .values());
            followed.stream()
                    .filter(each ->
                            !options.streamLeaderOnly() && each.account().equals(account.name()))
                    .forEach(each -> streams.add(stream(each.info(), options, List.of(), List.of())));
        }
        return new Jsz.AccountDetail(
                account.name(),
                account.name(),
                JetStreamVarz.Stats.ofAccount(account.resources(), jetStream.api(account.name())),
                streams);
    }

    /** Called on the stream's lane. */
    private Jsz.StreamDetail stream(StreamConsumers consumers, JszOptions options) {
        StreamInfo info = StreamInfos.of(consumers, false, "");
        List<ConsumerInfo> clients = new ArrayList<>();
        List<ConsumerInfo> direct = new ArrayList<>();
        for (ConsumerEntry consumer : consumers.all()) {
            boolean isDirect = consumer.config().direct();
            if (options.consumers() && (!isDirect || options.directConsumers())) {
                ConsumerInfo told = consumer.info(consumer.config());
                (isDirect ? direct : clients).add(options.config() ? told : told.withoutConfig());
            }
        }
        return stream(info, options, clients, direct);
    }

    private Jsz.StreamDetail stream(
            StreamInfo info, JszOptions options, List<ConsumerInfo> clients, List<ConsumerInfo> direct) {
        return new Jsz.StreamDetail(
                info.config().name(),
                info.created(),
                Objects.requireNonNullElse(info.cluster(), ClusterInfo.ledBy(view.serverName())),
                options.config() ? info.config() : null,
                info.state(),
                clients,
                direct,
                info.mirror(),
                info.sources());
    }
}
