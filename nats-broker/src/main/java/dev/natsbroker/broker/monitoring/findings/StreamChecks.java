package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.info.StreamSourceInfo;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.DiscardPolicy;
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
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the streams that this server leads: their limits, replicas, origins, dead letters and consumers. */
final class StreamChecks {
    /** Under load, mirrors are always a little behind. */
    private static final long SOURCE_LAG_MAX = 10_000;

    private static final Duration SILENCE = Duration.ofSeconds(30);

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
        streams.forEach((entry, stream) -> {
            Affected about = Affected.stream(entry.account().name(), entry.name());
            limits(about, entry.config(), stream.figures());
            deadLetters(about, entry, stream.figures());
            new MqttQueueCheck(inspection, about).run(stream.consumers());
            new ReplicaChecks(inspection, about).run(stream);
            stream.origins().forEach(origin -> origin(about, origin, entry.created()));
            for (LedStream.LedConsumer consumer : stream.consumers()) {
                new ConsumerDiagnosis(inspection, about.account(), consumer).run();
                distantDeadLetters(entry, consumer);
            }
        });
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
                            "At the limit it rejects new messages. Raise the limit, or remove messages."))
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
        if (error != null || silence.compareTo(SILENCE) > 0) {
            inspection.add(stream.part(origin.name())
                    .problem(FindingKind.SOURCE_FAILING, "gets nothing from " + origin.name())
                    .because(
                            error == null
                                    ? "The origin does not respond."
                                    : "The error is: " + error.description() + '.')
                    .remedy("Check that this origin exists and can be reached.")
                    .since(inspection.ago(silence)));
        } else if (origin.lag() > SOURCE_LAG_MAX) {
            inspection.add(stream.part(origin.name())
                    .warning(FindingKind.SOURCE_LAGGING, "lags behind " + origin.name())
                    .because("It lacks " + Phrases.messages(origin.lag()) + '.')
                    .remedy("If that grows, check the network and the disk."));
        }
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

    private void deadLetters(Affected stream, StreamEntry entry, StreamFigures figures) {
        SubjectSet subjects = deadLetterSubjects.get(stream.account());
        if (figures.messages() > 0 && subjects != null && entry.subjects().overlaps(subjects)) {
            inspection.add(stream.warning(
                            FindingKind.DEAD_LETTERS, "holds " + Phrases.count(figures.messages(), "dead letter"))
                    .because("Consumers gave up on these messages.")
                    .remedy("Look at the causes, then redrive or delete them."));
        }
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
                    .because("It gave up on messages, and sent them to " + subject + '.')
                    .remedy("Look at the causes, then redrive or delete them."));
        }
    }
}
