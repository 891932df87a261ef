package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.info.MissedMessages;
import dev.natsbroker.broker.jetstream.info.StreamSourceInfo;
import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.rules.Extensions;
import dev.natsbroker.broker.jetstream.rules.LossRules;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the messages of one stream that will never be processed: removed too early, given up, or wanted by no consumer. */
record LossChecks(Inspection inspection, Affected stream, StreamConfig config) {

    /** Time for an application to create its consumer. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** The other limits leave a newer message of the subject, or are the publisher's own choice. */
    private static final Set<MissCause> OVERFLOWS = Set.of(MissCause.MAX_MSGS, MissCause.MAX_BYTES, MissCause.MAX_AGE);

    private record Loss(MissCause cause, long count, Instant first, Instant last) {}

    /** The messages that limits have removed before a consumer acknowledged them. */
    Optional<Finding> missed(Affected consumer, LedStream.LedConsumer led) {
        List<Loss> losses = removalsOf(led);
        if (losses.isEmpty()) {
            return Optional.empty();
        }
        boolean isProblem = led.config().ackPolicy() != AckPolicy.NONE
                && losses.stream().anyMatch(loss -> OVERFLOWS.contains(loss.cause) && inspection.isOngoing(loss.last));
        FindingSeverity severity = isProblem ? FindingSeverity.PROBLEM : FindingSeverity.WARNING;
        return Optional.of(consumer.finding(severity, FindingKind.CONSUMER_MISSED, "has missed " + totalOf(losses))
                .because(describe("before they were processed", losses))
                .remedy("Raise " + limitsOf(losses) + ", or make the consumer's clients faster."
                        + Inspection.ENDS_BY_ITSELF
                        + Silences.hint(
                                "the stream is meant to discard unprocessed messages", FindingKind.CONSUMER_MISSED))
                .since(firstOf(losses))
                .last(lastOf(losses)));
    }

    /** The same for the consumer of a mirror or a source, as long as that is connected. */
    Optional<Finding> notCopied(LedStream.LedConsumer link) {
        List<Loss> losses = removalsOf(link);
        Map<String, String> metadata = link.config().metadata();
        String target = metadata.getOrDefault("_nats.mirror.stream", metadata.get("_nats.src.stream"));
        if (losses.isEmpty() || target == null) {
            return Optional.empty();
        }
        return Optional.of(stream.part(link.info().name())
                .warning(FindingKind.SOURCE_MISSED, "has removed " + totalOf(losses) + " too early")
                .because(describe("before stream " + Subjects.quote(target) + " had copied them", losses))
                .remedy("Raise " + limitsOf(losses) + ", or find out why stream " + Subjects.quote(target)
                        + " lags behind." + Inspection.ENDS_BY_ITSELF)
                .since(firstOf(losses))
                .last(lastOf(losses)));
    }

    /** What an origin has removed while this stream was not connected to it. */
    Optional<Finding> skipped(StreamSourceInfo origin) {
        Instant last = origin.lastMissed();
        if (last == null || !inspection.isRecent(inspection.local(last))) {
            return Optional.empty();
        }
        return Optional.of(stream.part(origin.name())
                .warning(FindingKind.SOURCE_MISSED, "has missed messages of " + origin.name())
                .because("The origin has removed up to " + Phrases.messages(origin.numMissed())
                        + " by a limit or a purge while this stream was not connected to it.")
                .remedy(
                        "Raise the limits of the origin, so that it keeps its messages for longer than an interruption lasts."
                                + Inspection.ENDS_BY_ITSELF)
                .last(inspection.local(last)));
    }

    /** A work queue keeps such jobs, so there the finding lasts as long as they do. */
    Optional<Finding> gaveUp(Affected consumer, LedStream.LedConsumer led) {
        String how = "The messages have reached max_deliver, and were not stored as dead letters.";
        String prevention = " To store such messages as dead letters, set the consumer's metadata "
                + Extensions.DEAD_LETTER + " to a subject.";
        if (config.retention() == RetentionPolicy.WORK_QUEUE) {
            int left = led.progress().exhausted();
            return left == 0
                    ? Optional.empty()
                    : Optional.of(consumer.warning(
                                    FindingKind.CONSUMER_GAVE_UP, "has given up on " + Phrases.count(left, "job"))
                            .because(how + " They stay in the work queue.")
                            .remedy(
                                    "Fix the error in the application, and reset the consumer to sequence 1 to retry, for example in the"
                                            + " console. Or delete the jobs."
                                            + prevention));
        }
        return lossesOf(led).stream()
                .filter(loss -> loss.cause == MissCause.MAX_DELIVER)
                .findAny()
                .map(loss -> consumer.warning(FindingKind.CONSUMER_GAVE_UP, "has given up on " + totalOf(List.of(loss)))
                        .because(how)
                        .remedy("Find the error in the application's log, and fix it." + prevention
                                + Inspection.ENDS_BY_ITSELF)
                        .since(loss.first)
                        .last(loss.last));
    }

    /** The filters of a work queue's consumers do not overlap, so what they do not account for is wanted by none, or is a schedule. */
    Optional<Finding> unclaimed(LedStream led) {
        if (config.retention() != RetentionPolicy.WORK_QUEUE || led.oldestAge().compareTo(PATIENCE) <= 0) {
            return Optional.empty();
        }
        long unclaimed = led.figures().messages()
                - led.schedules()
                - led.allConsumers().mapToLong(LedStream.LedConsumer::claimed).sum();
        return unclaimed <= 0
                ? Optional.empty()
                : Optional.of(stream.warning(
                                FindingKind.JOBS_UNCLAIMED,
                                "holds " + Phrases.count(unclaimed, "job") + " that no consumer takes")
                        .because(
                                led.allConsumers().findAny().isEmpty()
                                        ? "The stream is a work queue without a consumer."
                                        : "The stream is a work queue, and no consumer's filter matches the subjects of these jobs.")
                        .remedy("Compare the stream's subjects with the filters of its consumers."
                                + " Create a consumer for the unmatched subjects, or purge them."
                                + Silences.hint("a consumer will be created later", FindingKind.JOBS_UNCLAIMED)));
    }

    private List<Loss> removalsOf(LedStream.LedConsumer led) {
        return lossesOf(led).stream()
                .filter(loss -> loss.cause != MissCause.MAX_DELIVER)
                .toList();
    }

    /** The causes that have lately cost messages. */
    private List<Loss> lossesOf(LedStream.LedConsumer led) {
        return led.info().missed().stream()
                .map(this::lossOf)
                .filter(loss -> inspection.isRecent(loss.last))
                .filter(loss -> LossRules.isLoss(config.name(), led.config(), loss.cause))
                .toList();
    }

    private Loss lossOf(MissedMessages missed) {
        return new Loss(
                MissCause.ofLabel(missed.cause()),
                missed.count(),
                inspection.local(missed.first()),
                inspection.local(missed.last()));
    }

    private static String totalOf(List<Loss> losses) {
        return Phrases.messages(losses.stream().mapToLong(Loss::count).sum());
    }

    private static Instant firstOf(List<Loss> losses) {
        return losses.stream().map(Loss::first).min(Comparator.naturalOrder()).orElseThrow();
    }

    private static Instant lastOf(List<Loss> losses) {
        return losses.stream().map(Loss::last).max(Comparator.naturalOrder()).orElseThrow();
    }

    private static String describe(String when, List<Loss> losses) {
        return losses.stream()
                .map(loss -> Phrases.number(loss.count) + " by " + nameOf(loss.cause))
                .collect(Collectors.joining(", ", "The messages were removed " + when + ": ", "."));
    }

    private static String limitsOf(List<Loss> losses) {
        return losses.stream().map(loss -> nameOf(loss.cause)).collect(Collectors.joining(" and "));
    }

    private static String nameOf(MissCause cause) {
        return cause == MissCause.MSG_TTL ? "the messages' Nats-TTL" : "the stream's " + cause.label();
    }
}
