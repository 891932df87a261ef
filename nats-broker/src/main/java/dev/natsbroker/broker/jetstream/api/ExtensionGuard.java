package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.cluster.ClusterMember;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.cluster.PublishRights;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.MigrationStep;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerArchive;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.redrive.RedriveSelection;
import dev.natsbroker.broker.jetstream.redrive.Redrives;
import dev.natsbroker.broker.jetstream.rules.DeadLetterRules;
import dev.natsbroker.broker.jetstream.rules.Extensions;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits requests that turn on dead letters or order by key. The server publishes dead letters with nobody's permissions, so those of the
 * requester are checked here; a requester who is not a known client of the account has none. Owned by the control lane.
 */
record ExtensionGuard(StreamAdmin admin, @Nullable ClusterNode node, Function<MessageSender, PublishRights> clients) {
    private static final CompletableFuture<Void> ADMITTED = CompletableFuture.completedFuture(null);

    /** A request has arrived, whichever server handles it. */
    void arrived(ApiRequest request) {
        ClusterMember member = member();
        if (member != null && request.origin() != null && mayNeedRights(request)) {
            member.clients().keep(keyOf(request), localRights(request));
        }
    }

    private boolean mayNeedRights(ApiRequest request) {
        if (createsConsumerWithDoubtfulDefault(request)) {
            return true;
        }
        if (request.name().startsWith("STREAM.RESTORE.")) {
            return request.header(MigrationStep.HEADER) == null;
        }
        String key = request.name().startsWith(RedriveApi.PREFIX)
                ? RedriveApi.RedriveRequest.UNVERIFIED
                : Extensions.DEAD_LETTER;
        String body = new String(request.body(), StandardCharsets.ISO_8859_1);
        return body.contains(key) || body.contains(Extensions.SILENCE); // an update that only silences keeps the key
    }

    private boolean createsConsumerWithDoubtfulDefault(ApiRequest request) {
        String name = request.name();
        int token = name.startsWith("CONSUMER.CREATE.") ? 2 : name.startsWith("CONSUMER.DURABLE.CREATE.") ? 3 : 0;
        JetStreamAccount account = request.served().account();
        StreamConfig stream =
                token == 0 || account == null ? null : admin.streams(account).find(request.token(token));
        return stream != null && DeadLetterRules.isDoubtful(stream.metadata());
    }

    /** Completes on the control lane; at once if the client is connected to this server. */
    CompletableFuture<PublishRights> rightsOf(ApiRequest request) {
        ClusterMember member = member();
        if (member != null && request.origin() == null) {
            return member.clients().findRights(keyOf(request));
        }
        if (member != null) {
            member.clients().takeRights(keyOf(request));
        }
        return CompletableFuture.completedFuture(localRights(request));
    }

    private PublishRights localRights(ApiRequest request) {
        MessageSender origin = request.origin();
        return origin != null && origin.account().equals(request.served().name())
                ? clients.apply(origin)
                : PublishRights.NONE;
    }

    CompletableFuture<Void> admit(ApiRequest request, StreamConfig stream) {
        return admit(request, stream, () -> rightsOf(request));
    }

    CompletableFuture<Void> admit(
            ApiRequest request, StreamConfig stream, Supplier<CompletableFuture<PublishRights>> rights) {
        Extensions.check(stream);
        return admitSubjects(request, stream, DeadLetterRules.filterOf(stream.metadata(), stream.name(), ""), rights);
    }

    /** A consumer that takes the default of its stream needs no permission, provided that whoever set the default had it. */
    CompletableFuture<Void> admit(ApiRequest request, StreamEntry entry, ConsumerConfig consumer) {
        StreamConfig stream = entry.config();
        StreamConsumers others = entry.consumers();
        if (DeadLetterRules.takesDefault(consumer)
                && DeadLetterRules.isDoubtful(stream.metadata())
                && (others == null || !others.isDefaultInForce())) {
            return admitDefault(request, stream);
        }
        String name = consumer.isDurable() ? consumer.durableName() : consumer.name();
        return admitSubjects(
                request,
                stream,
                DeadLetterRules.filterOf(consumer.metadata(), stream.name(), name),
                () -> rightsOf(request));
    }

    private CompletableFuture<Void> admitDefault(ApiRequest request, StreamConfig stream) {
        String filter = Objects.requireNonNull(DeadLetterRules.filterOf(stream.metadata(), stream.name(), ""));
        return rightsOf(request).thenAccept(known -> {
            if (!mayPublish(known, request, filter)) {
                throw Extensions.rejection(
                        Extensions.DEAD_LETTER,
                        "an earlier release has stored the stream's default, so its first consumer "
                                + lacksPermission(filter) + "; or update the stream as such a client");
            }
        });
    }

    /** Whoever has consumers take unverified dead letters answers for their content, as if publishing them. */
    CompletableFuture<Void> admit(ApiRequest request, RedriveSelection redrive) {
        if (redrive.unverified().isEmpty()) {
            return ADMITTED;
        }
        return rightsOf(request).thenAccept(known -> {
            if (!mayPublish(known, request, redrive.unverified())) {
                throw Redrives.rejection(
                        400, RedriveApi.RedriveRequest.UNVERIFIED + ' ' + lacksPermission(redrive.unverified()));
            }
        });
    }

    private static boolean mayPublish(PublishRights rights, ApiRequest request, String filter) {
        return rights.cover(filter)
                && request.account().core().aliases().behind(filter).stream().noneMatch(rights::denyPartOf);
    }

    private static String lacksPermission(String filter) {
        return "needs the permission to publish to " + Subjects.quote(filter)
                + ", as a client of this account on one of its JetStream servers";
    }

    CompletableFuture<Void> admitArchived(
            ApiRequest request,
            StreamConfig stream,
            Map<String, ConsumerArchive> consumers,
            CompletableFuture<PublishRights> rights) {
        List<CompletableFuture<Void>> checks = new ArrayList<>();
        consumers.forEach((name, archive) -> {
            if (Extensions.areUsedBy(archive.config()) || archive.state().isExtended()) {
                checks.add(admitSubjects(
                        request,
                        stream,
                        DeadLetterRules.filterOf(archive.config().metadata(), stream.name(), name),
                        () -> rights));
            }
        });
        return CompletableFuture.allOf(checks.toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> admitSubjects(
            ApiRequest request,
            StreamConfig stream,
            @Nullable String filter,
            Supplier<CompletableFuture<PublishRights>> rights) {
        if (filter == null) {
            return ADMITTED;
        }
        DeadLetterRules.requireNoLoop(
                filter, stream, admin.streams(request.account()).all());
        return rights.get().thenAccept(known -> {
            if (!mayPublish(known, request, filter)) {
                throw Extensions.rejection(Extensions.DEAD_LETTER, lacksPermission(filter));
            }
        });
    }

    private @Nullable ClusterMember member() {
        return node == null ? null : node.member();
    }

    private static String keyOf(ApiRequest request) {
        try {
            return RequestReports.keyOf(request)
                    + ' '
                    + HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(request.body()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM has SHA-256", e);
        }
    }
}
