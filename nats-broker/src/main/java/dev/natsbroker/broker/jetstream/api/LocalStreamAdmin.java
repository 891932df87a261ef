package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.events.AssetAction;
import dev.natsbroker.broker.jetstream.cluster.ClusterMember;
import dev.natsbroker.broker.jetstream.consumer.RedriveOffer;
import dev.natsbroker.broker.jetstream.consumer.RedriveOutcome;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamInfos;
import dev.natsbroker.broker.jetstream.engine.limits.AccountStreams;
import dev.natsbroker.broker.jetstream.engine.limits.StorageUsage;
import dev.natsbroker.broker.jetstream.info.StreamAlternate;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfigRequest;
import dev.natsbroker.broker.jetstream.model.Usage;
import dev.natsbroker.broker.jetstream.rules.SilenceRequest;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.LeafOrigin;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The streams of a standalone server: the registry of each account decides.
 *
 * @param context of the API
 * @param accounts finds an account that has JetStream by its name
 */
record LocalStreamAdmin(ApiContext context, Function<String, @Nullable JetStreamAccount> accounts)
        implements StreamAdmin {
    /** A standalone nats-server also sets {@code did_create} for an existing stream. */
    @Override
    public CompletableFuture<Created> create(
            JetStreamAccount account, StreamConfigRequest request, String cluster, @Nullable LeafOrigin leaf) {
        boolean isNew = account.find(request.config().name()) == null;
        return account.create(request.config(), request.pedantic())
                .thenCompose(StreamEntry::whenListening)
                .thenCompose(entry -> entry.submit(consumers -> {
                    if (isNew) {
                        consumers.advisories().publish(AssetAction.ofStream(entry.name(), AssetAction.Action.CREATE));
                    }
                    return infoOf(consumers);
                }))
                .thenApplyAsync(info -> new Created(json(StreamInfos.withoutDomain(info)), true), context.lane());
    }

    @Override
    public CompletableFuture<String> update(
            JetStreamAccount account, StreamConfigRequest request, String name, @Nullable String expectedRevision) {
        return account.update(request, name, expectedRevision)
                .thenCompose(LocalStreamAdmin::infoOf)
                .thenApplyAsync(this::json, context.lane());
    }

    @Override
    public CompletableFuture<?> silence(JetStreamAccount account, String name, SilenceRequest silence) {
        StreamEntry entry = account.require(name);
        return account.change(entry, silence.applyTo(entry.config()));
    }

    @Override
    public CompletableFuture<?> delete(JetStreamAccount account, String name) {
        return account.delete(account.require(name));
    }

    @Override
    public CompletableFuture<?> deleteAll(String name) {
        JetStreamAccount account = accounts.apply(name);
        if (account != null) {
            account.snapshot().forEach(account::delete);
        }
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public Restore admitRestore(
            JetStreamAccount account, StreamConfig requested, String cluster, @Nullable LeafOrigin leaf) {
        return new Restore(
                account.admission().forRestore(requested),
                CompletableFuture::completedFuture,
                info -> CompletableFuture.completedFuture(json(StreamInfos.withoutDomain(info))));
    }

    @Override
    public AccountStreams streams(JetStreamAccount account) {
        return account.configs();
    }

    /** A deletion that is decided after this call does not count: it may not be durable when the response is sent. */
    @Override
    public CompletableFuture<Listing> list(JetStreamAccount account, List<StreamConfig> streams) {
        Map<String, StreamEntry> entries =
                streams.stream().map(StreamConfig::name).collect(Collectors.toMap(name -> name, account::require));
        Function<StreamConfig, StreamEntry> entryOf = stream -> Objects.requireNonNull(entries.get(stream.name()));
        Map<String, String> unreadable = account.offline();
        return account.settled()
                .thenApply(settled -> new Listing(
                        streams.stream()
                                .filter(stream -> !entryOf.apply(stream).wasNeverMade())
                                .toList(),
                        page -> infosOf(
                                account.name(),
                                page.items().stream().map(entryOf).toList(),
                                page.offset() == 0 ? unreadable : Map.of())));
    }

    /** The streams are queried concurrently, each on its lane. */
    private CompletableFuture<Infos> infosOf(String account, List<StreamEntry> entries, Map<String, String> offline) {
        List<CompletableFuture<Optional<StreamInfo>>> infos = entries.stream()
                .map(entry -> infoOf(entry).thenApply(Optional::of).exceptionally(failure -> Optional.empty()))
                .toList();
        return CompletableFuture.allOf(infos.toArray(CompletableFuture[]::new))
                .thenApplyAsync(
                        all -> new Infos(
                                infos.stream()
                                        .flatMap(info -> info.join().stream())
                                        .map(GoJson::compactText)
                                        .toList(),
                                offline.keySet(),
                                offline),
                        context.writer().of(account));
    }

    @Override
    public List<Usage> usage(JetStreamAccount account) {
        StorageUsage stored = account.resources().usage();
        return List.of(new Usage(
                account.name(),
                1,
                stored.used(true),
                stored.used(false),
                account.resources().consumers()));
    }

    @Override
    public List<StreamAlternate> alternates(StreamKey stream) {
        return List.of();
    }

    @Override
    public CompletableFuture<?> confirmLeadership(StreamKey stream) {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public boolean leads(StreamKey stream) {
        return true;
    }

    @Override
    public ClusterMember member() {
        throw JetStreamError.CLUSTER_REQUIRED.toException();
    }

    private static CompletableFuture<StreamInfo> infoOf(StreamEntry entry) {
        return entry.submit(LocalStreamAdmin::infoOf);
    }

    private static CompletableFuture<StreamInfo> infoOf(StreamConsumers consumers) {
        return consumers.whenShown(StreamInfos.of(consumers));
    }

    private String json(StreamInfo info) {
        return GoJson.compactText(StreamInfos.shown(info, context.serverVersion()));
    }

    @Override
    public CompletableFuture<List<RedriveOutcome>> offer(
            JetStreamAccount account, String stream, List<RedriveOffer> offers) {
        return account.require(stream).submit(consumers -> consumers.offer(offers));
    }
}
