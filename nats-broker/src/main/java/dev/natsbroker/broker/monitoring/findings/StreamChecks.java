package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.info.StreamSourceInfo;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.DiscardPolicy;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.DeadLetterRules;
import dev.natsbroker.broker.monitoring.jetstream.StreamFigures;
import dev.natsbroker.broker.subject.SubjectSet;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the streams that this server leads: their limits, replicas, origins, dead letters and consumers. */
final class StreamChecks {
    /** Under load, mirrors are always a little behind. */
    private static final long SOURCE_LAG_MAX = 10_000;

    private static final Duration SILENCE = Duration.ofSeconds(30);

    private static final String HANDLE_DEAD_LETTERS =
            "Inspect the dead letters, for example in the console, and fix the cause. Then redrive or delete them.";
    private static final List<JetStreamError> OF_SIZE =
            List.of(JetStreamError.STREAM_MESSAGE_EXCEEDS_MAXIMUM, JetStreamError.STREAM_HEADER_EXCEEDS_MAXIMUM);
    private static final List<JetStreamError> OF_SPACE = List.of(
            JetStreamError.STREAM_STORE_FAILED,
            JetStreamError.ACCOUNT_RESOURCES_EXCEEDED,
            JetStreamError.INSUFFICIENT_RESOURCES);

    private final Inspection inspection;
    private final AssetInventory inventory;
    private final Map<StreamEntry, LedStream> streams;
    private final Map<String, SubjectSet> deadLetterSubjects = new HashMap<>();

    StreamChecks(Inspection inspection, AssetInventory inventory, Map<StreamEntry, LedStream> streams) {
        this.inspection = inspection;
        this.inventory = inventory;
        this.streams = streams;
    }

    void run() {
        findDeadLetterSubjects();
        readSilences();
        streams.forEach((entry, stream) -> {
            Affected about = Affected.stream(entry.account().name(), entry.name());
            limits(about, entry.config(), stream.figures());
            stalled(about, stream.figures().stalled());
            LossChecks losses = new LossChecks(inspection, about, entry.config());
            deadLetters(about, entry, stream.figures())
                    .or(() -> losses.unclaimed(stream))
                    .ifPresent(inspection::add);
            stream.links().forEach(link -> losses.notCopied(link).ifPresent(inspection::add));
            stream.origins().forEach(origin -> losses.skipped(origin).ifPresent(inspection::add));
            new MqttQueueCheck(inspection, about).run(stream.consumers());
            new ReplicaChecks(inspection, about).run(stream);
            stream.origins().forEach(origin -> origin(about, origin, inspection.local(entry.created())));
            for (LedStream.LedConsumer consumer : stream.consumers()) {
                new ConsumerDiagnosis(inspection, losses, consumer).run();
                distantDeadLetters(entry, consumer);
            }
        });
    }

    /** Any server may report of a stream, but only its leader reports a key that silences nothing. */
    private void readSilences() {
        Silences silences = inspection.silences();
        inventory
                .streams()
                .forEach((account, configs) -> configs.forEach(
                        config -> silences.read(Affected.stream(account, config.name()), config.metadata())));
        streams.forEach((entry, stream) -> {
            String account = entry.account().name();
            silences.read(Affected.stream(account, entry.name()), entry.config().metadata())
                    .forEach(inspection::add);
            for (LedStream.LedConsumer consumer : stream.consumers()) {
                Affected about =
                        Affected.consumer(account, entry.name(), consumer.info().name());
                silences.read(about, consumer.config().metadata()).forEach(inspection::add);
            }
        });
    }

    private void stalled(Affected stream, Duration stalled) {
        if (stalled.compareTo(SILENCE) > 0) {
            inspection.addIfUnexplained(stream.problem(FindingKind.WORK_STALLED, "gets messages and stores none")
                    .because("No message has been committed for " + Phrases.time(stalled)
                            + ", so publishers receive no acknowledgements.")
                    .remedy("Check the disks and the logs of the stream's servers, and the network between them.")
                    .since(inspection.ago(stalled)));
        }
    }

    /** A stream that discards old messages is meant to be full. */
    private void limits(Affected stream, StreamConfig config, StreamFigures figures) {
        if (config.discard() != DiscardPolicy.NEW || config.sealed()) {
            return;
        }
        for (Quota quota : List.of(
                Quota.ofBytes("size limit", figures.bytes(), config.maxBytes()),
                Quota.ofCount("message limit", figures.messages(), config.maxMsgs()))) {
            quota.judge(stream, FindingKind.STREAM_LIMIT)
                    .map(finding -> finding.remedy(
                            "At the limit, the stream rejects new messages. Raise the limit (max_bytes or max_msgs), or remove messages."
                                    + Silences.hint("the stream is meant to be full", FindingKind.STREAM_LIMIT)))
                    .ifPresent(inspection::add);
        }
    }

    private void origin(Affected stream, StreamSourceInfo origin, Instant created) {
        Duration silence = origin.activeNanos() < 0
                ? Duration.between(
                        latestOf(created, inspection.view().startedAt()),
                        inspection.now().date())
                : Duration.ofNanos(origin.activeNanos());
        ApiError error = origin.error();
        // Once it has heard its origin, the stream reports a silence itself: only it knows the interval of the
        // heartbeats.
        if (error != null || (origin.activeNanos() < 0 && silence.compareTo(SILENCE) > 0)) {
            inspection.add(stream.part(origin.name())
                    .problem(FindingKind.SOURCE_FAILING, "receives no messages from " + origin.name())
                    .because(
                            error == null
                                    ? "The origin stream of this mirror or source does not respond."
                                    : "The error is: " + error.description() + '.')
                    .remedy(remedyFor(error))
                    .since(inspection.ago(silence)));
        } else if (origin.lag() > SOURCE_LAG_MAX) {
            inspection.add(
                    stream.part(origin.name())
                            .warning(FindingKind.SOURCE_LAGGING, "lags behind " + origin.name())
                            .because("The stream has yet to copy " + Phrases.messages(origin.lag())
                                    + " from its origin.")
                            .remedy(
                                    "The stream normally catches up by itself. If the lag grows, check the network to the origin, and this stream's disk."));
        }
    }

    /** The error is this stream's own if it rejects the next message. */
    private static String remedyFor(@Nullable ApiError error) {
        if (error != null && error.is(JetStreamError.CONSUMER_STREAM_IDENTITY_MISMATCH)) {
            return "The origin stream was replaced, and the mirror still holds the old origin's messages."
                    + " Back up the mirror if you need them, then delete it and create it again.";
        }
        if (error != null && OF_SIZE.stream().anyMatch(error::is)) {
            return "Raise the size limit of this stream, such as max_msg_size, or delete the message at the origin.";
        }
        if (error != null && OF_SPACE.stream().anyMatch(error::is)) {
            return "Raise the limit that the error names, or remove messages from this stream.";
        }
        return "Create the origin stream, or correct its name in this stream's configuration."
                + " If the origin is in another account or domain, or on another server, check the imports and the"
                + " connection. The stream retries within two minutes.";
    }

    private static Instant latestOf(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    /** Those of all streams, and of the consumers that this server leads. */
    private void findDeadLetterSubjects() {
        Map<String, Set<String>> subjects = new HashMap<>();
        inventory.streams().forEach((account, configs) -> {
            for (StreamConfig config : configs) {
                collect(subjects, account, DeadLetterRules.filterOf(config.metadata(), config.name(), ""));
            }
        });
        streams.forEach((entry, stream) -> {
            for (LedStream.LedConsumer consumer : stream.consumers()) {
                collect(subjects, entry.account().name(), ownDeadLetterSubject(entry, consumer));
            }
        });
        subjects.forEach((account, all) -> deadLetterSubjects.put(account, SubjectSet.of(List.copyOf(all))));
    }

    private static void collect(Map<String, Set<String>> subjects, String account, @Nullable String subject) {
        if (subject != null) {
            subjects.computeIfAbsent(account, name -> new HashSet<>()).add(subject);
        }
    }

    private static @Nullable String ownDeadLetterSubject(StreamEntry stream, LedStream.LedConsumer consumer) {
        return DeadLetterRules.filterOf(
                consumer.config().metadata(), stream.name(), consumer.info().name());
    }

    private Optional<Finding> deadLetters(Affected stream, StreamEntry entry, StreamFigures figures) {
        SubjectSet subjects = deadLetterSubjects.get(stream.account());
        if (figures.messages() > 0 && subjects != null && entry.subjects().overlaps(subjects)) {
            return Optional.of(stream.warning(
                            FindingKind.DEAD_LETTERS, "holds " + Phrases.count(figures.messages(), "dead letter"))
                    .because("Consumers could not process these messages, and stored them here as dead letters.")
                    .remedy(HANDLE_DEAD_LETTERS + Silences.hint("they are kept on purpose", FindingKind.DEAD_LETTERS)));
        }
        return Optional.empty();
    }

    /** The leader of a dead letter stream does not know the subjects of consumers on other servers, so their leaders report. */
    private void distantDeadLetters(StreamEntry entry, LedStream.LedConsumer consumer) {
        String subject = ownDeadLetterSubject(entry, consumer);
        Instant last = inspection.ago(consumer.progress().failures().sinceLast());
        if (subject == null
                || !inspection.isRecent(last)
                || !consumer.info().deadLetterError().isEmpty()) {
            return;
        }
        SubjectSet target = SubjectSet.of(List.of(subject));
        if (entry.account().snapshot().stream().noneMatch(led -> led.subjects().overlaps(target))) {
            inspection.add(Affected.consumer(
                            entry.account().name(),
                            entry.name(),
                            consumer.info().name())
                    .warning(FindingKind.DEAD_LETTERS, "has written dead letters")
                    .because("The consumer could not process some messages, and sent them to " + subject + '.')
                    .remedy(HANDLE_DEAD_LETTERS + Inspection.ENDS_BY_ITSELF)
                    .last(last));
        }
    }
}
