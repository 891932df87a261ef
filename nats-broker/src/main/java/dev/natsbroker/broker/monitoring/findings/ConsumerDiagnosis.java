package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.consumer.ConsumerProgress;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.rules.Extensions;
import dev.natsbroker.broker.jetstream.rules.ParallelKeys;
import java.time.Duration;
import java.util.Optional;

/** Checks one consumer. Of the reasons why it makes no progress, only the first that applies is a finding. */
final class ConsumerDiagnosis {
    /** Shorter silences are normal between two fetches. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** For a consumer that has never worked. */
    private static final Duration FIRST_PATIENCE = Duration.ofSeconds(5);

    private static final int FAILURES_MIN = 10;

    /** Enough if nothing has ever succeeded. */
    private static final int FIRST_FAILURES_MIN = 3;

    private static final int DELIVERIES_MAX = 10;

    private final Inspection inspection;
    private final Affected consumer;
    private final ConsumerConfig config;
    private final ConsumerInfo info;
    private final ConsumerProgress progress;

    ConsumerDiagnosis(Inspection inspection, String account, LedStream.LedConsumer led) {
        this.inspection = inspection;
        this.config = led.config();
        this.info = led.info();
        this.progress = led.progress();
        this.consumer = Affected.consumer(account, info.stream(), info.name());
    }

    void run() {
        heldDeadLetters().or(this::failing).ifPresent(inspection::add);
        if (!info.paused() && backlog() > 0 && !keepsMessagesOfAbsentDevice()) {
            withoutClient()
                    .or(this::blocked)
                    .or(this::redelivering)
                    .or(this::fallingBehind)
                    .ifPresent(inspection::add);
        }
    }

    private Optional<Finding> heldDeadLetters() {
        if (info.deadLetterError().isEmpty()) {
            return Optional.empty();
        }
        Finding finding = consumer.problem(FindingKind.DEAD_LETTERS_NOT_STORED, "cannot store its dead letters");
        return Optional.of(
                info.numDeadLettersHeld() == 0
                        ? finding.because("It writes no dead letters: " + info.deadLetterError() + '.')
                                .remedy("Correct its dead letter subject.")
                        : finding.because("No dead letter can be stored for "
                                        + Phrases.messages(info.numDeadLettersHeld()) + ": " + info.deadLetterError()
                                        + '.')
                                .remedy("Create a stream for its dead letter subject, or make room in that stream."));
    }

    private Optional<Finding> failing() {
        ConsumerProgress.Failures failures = progress.failures();
        String how = " were terminated, or have used all their deliveries.";
        String remedy = "Find the error in the application's log or the dead letters. This ends when messages succeed.";
        boolean hasSucceeded = failures.outOf() > failures.inRow();
        if (failures.inRow() >= (hasSucceeded ? FAILURES_MIN : FIRST_FAILURES_MIN)) {
            return Optional.of(consumer.problem(FindingKind.CONSUMER_FAILING, "fails all its messages")
                    .because("The last " + Phrases.messages(failures.inRow()) + how)
                    .remedy(remedy)
                    .since(inspection.ago(failures.sinceFirst())));
        }
        if (failures.recent() >= FAILURES_MIN && 2 * failures.recent() >= failures.outOf()) {
            return Optional.of(consumer.warning(FindingKind.CONSUMER_FAILING, "fails most of its messages")
                    .because(failures.recent() + " of the last " + Phrases.messages(failures.outOf()) + how)
                    .remedy(remedy));
        }
        return Optional.empty();
    }

    /** That is what an MQTT session is for. */
    private boolean keepsMessagesOfAbsentDevice() {
        return info.stream().startsWith("$MQTT_") && config.isPush() && !info.pushBound();
    }

    /** A client that works on its batch has no pull request open, and an ephemeral consumer goes away by itself. */
    private Optional<Finding> withoutClient() {
        Duration patience = info.numAckPending() > 0 ? timeForWork() : PATIENCE;
        boolean isNew = info.delivered().consumerSeq() == 0;
        boolean isEphemeral = !config.isDurable() && config.inactiveThresholdNanos() > 0;
        if (isEphemeral || progress.withoutClient().compareTo(isNew ? FIRST_PATIENCE : patience) <= 0) {
            return Optional.empty();
        }
        String wants = config.isPush() ? "subscribes to " + config.deliverSubject() + " for" : "asks for";
        return Optional.of(consumer.problem(FindingKind.CONSUMER_NO_CLIENT, "has no client")
                .because("No client " + wants + " its " + Phrases.messages(backlog()) + '.')
                .remedy("Start the application, or delete the consumer if it is no longer needed.")
                .since(inspection.ago(progress.withoutClient())));
    }

    private Optional<Finding> blocked() {
        if (info.numPending() == 0 || !haveAcksStopped()) {
            return Optional.empty();
        }
        Finding stuck =
                consumer.problem(FindingKind.CONSUMER_STALLED, "is stuck").since(inspection.ago(progress.withoutAck()));
        if (reachesLimit(info.numDeferred())) {
            return Optional.of(stuck.because("Unacknowledged messages block " + Phrases.messages(info.numDeferred())
                            + " with the same keys, and no more may be deferred.")
                    .remedy("Look at the oldest pending message. Set max_deliver and dead letters, so that no key stays"
                            + " blocked."));
        }
        if (reachesLimit(info.numAckPending())) {
            return Optional.of(stuck.because("Its clients have not acknowledged "
                            + Phrases.messages(info.numAckPending()) + ", and " + nameOfLimit() + " allows no more.")
                    .remedy("Check that the application runs and sends acks, and look at the pending messages."));
        }
        return Optional.empty();
    }

    /** With {@code max_deliver} the attempts end by themselves. */
    private Optional<Finding> redelivering() {
        boolean isEndless = config.maxDeliver() <= 0;
        String remedy = "Look at the redelivered messages. Raise ack_wait if the work takes longer"
                + (isEndless ? ", or set max_deliver." : ".");
        if (progress.oldestDeliveries() > 1 && progress.withoutAck().compareTo(PATIENCE) > 0) {
            FindingSeverity severity = isEndless ? FindingSeverity.PROBLEM : FindingSeverity.WARNING;
            return Optional.of(consumer.finding(severity, FindingKind.CONSUMER_REDELIVERING, "gets no acks")
                    .because("It keeps redelivering " + Phrases.messages(info.numAckPending())
                            + " that no client acknowledges.")
                    .remedy(remedy)
                    .since(inspection.ago(progress.withoutAck())));
        }
        if (isEndless && progress.oldestDeliveries() >= DELIVERIES_MAX) {
            return Optional.of(consumer.warning(FindingKind.CONSUMER_REDELIVERING, "keeps redelivering a message")
                    .because("Its oldest pending message was delivered "
                            + Phrases.count(progress.oldestDeliveries(), "time") + '.')
                    .remedy(remedy));
        }
        return Optional.empty();
    }

    private Optional<Finding> fallingBehind() {
        return Optional.ofNullable(progress.growing())
                .map(growing -> consumer.warning(FindingKind.CONSUMER_BEHIND, "is falling behind")
                        .because("Messages arrive faster than they are processed: the backlog has grown to "
                                + Phrases.messages(backlog()) + '.')
                        .remedy(
                                reachesLimit(info.numAckPending())
                                        ? "Raise " + nameOfLimit()
                                                + ", which limits it now, or make the clients faster."
                                        : "Add clients, or make them faster.")
                        .since(inspection.ago(growing)));
    }

    private boolean haveAcksStopped() {
        Duration ofRedeliveries = info.ackFloor().lastActive() == null ? FIRST_PATIENCE : PATIENCE;
        return progress.withoutAck().compareTo(info.numRedelivered() > 0 ? ofRedeliveries : timeForWork()) > 0;
    }

    private Duration timeForWork() {
        return Duration.ofNanos(Math.max(PATIENCE.toNanos(), config.ackWaitNanos()));
    }

    private boolean reachesLimit(long count) {
        long limit = ParallelKeys.maxAckPendingOf(config);
        return limit > 0 && count >= limit;
    }

    private String nameOfLimit() {
        return ParallelKeys.inForce(config) > 0 ? Extensions.PARALLEL_KEYS : "max_ack_pending";
    }

    private long backlog() {
        return info.numPending() + info.numAckPending();
    }
}
