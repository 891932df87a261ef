package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.consumer.ConsumerProgress;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.ReplayPolicy;
import dev.natsbroker.broker.jetstream.rules.Extensions;
import dev.natsbroker.broker.jetstream.rules.LossRules;
import dev.natsbroker.broker.jetstream.rules.ParallelKeys;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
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

    /** Retries are meant to outlast shorter outages. */
    private static final Duration RETRY_PATIENCE = Duration.ofMinutes(1);

    /** Longer than the patience of the checks that know a cause. */
    private static final Duration STALL_PATIENCE = Duration.ofMinutes(2);

    /** For a client that says that it still works. */
    private static final Duration LONG_JOB = Duration.ofHours(1);

    /** A client that has stayed for longer is taken for a service, unless it is known to pause. */
    private static final Duration BATCH_RUN_MAX = Duration.ofMinutes(15);
    /** A daily job has run by then. */
    private static final Duration BATCH_PAUSE_MAX = Duration.ofHours(25);

    private final Inspection inspection;
    private final LossChecks losses;
    private final LedStream.LedConsumer led;
    private final Affected consumer;
    private final ConsumerConfig config;
    private final ConsumerInfo info;
    private final ConsumerProgress progress;

    ConsumerDiagnosis(Inspection inspection, LossChecks losses, LedStream.LedConsumer led) {
        this.inspection = inspection;
        this.losses = losses;
        this.led = led;
        this.config = led.config();
        this.info = led.info();
        this.progress = led.progress();
        this.consumer = Affected.consumer(losses.stream().account(), info.stream(), info.name());
    }

    void run() {
        losses.missed(consumer, led).ifPresent(inspection::add);
        heldDeadLetters()
                .or(this::failing)
                .or(() -> losses.gaveUp(consumer, led))
                .ifPresent(inspection::add);
        if (!info.paused() && !keepsMessagesOfAbsentDevice() && !isAbandoned()) {
            withholding().or(this::obstacle).ifPresent(inspection::add);
            stalled().ifPresent(inspection::addIfUnexplained);
        }
    }

    private Optional<Finding> obstacle() {
        if (backlog() <= progress.retries().waiting() || isBetweenRuns()) {
            return givingBack().or(this::repeatingOne);
        }
        return withoutClient()
                .or(this::givingBack)
                .or(this::blocked)
                .or(this::redelivering)
                .or(this::repeatingOne)
                .or(this::fallingBehind);
    }

    private Optional<Finding> withholding() {
        return Optional.ofNullable(progress.withholding())
                .filter(time -> time.compareTo(FIRST_PATIENCE) > 0)
                .map(time -> consumer.problem(FindingKind.CONSUMER_STALLED, "delivers no new messages")
                        .because(
                                "The consumer is withholding " + Phrases.messages(info.numDeferred())
                                        + " on subjects that its clients have no permission to receive, and cannot withhold any more.")
                        .remedy(
                                "Consume these messages with a user that has the subscribe permission, or exclude their subjects"
                                        + " from the consumer's filter.")
                        .since(inspection.ago(time)));
    }

    private boolean isAbandoned() {
        return LossRules.isDisposable(config) && progress.withoutClient().compareTo(FIRST_PATIENCE) > 0;
    }

    /** If there is only one message, the fault may be its own. */
    private Optional<Finding> givingBack() {
        long failed = progress.retries().failed();
        if (failed < FAILURES_MIN || backlog() <= 1 || progress.stalled().compareTo(RETRY_PATIENCE) <= 0) {
            return Optional.empty();
        }
        return Optional.of(consumer.problem(FindingKind.CONSUMER_FAILING, "fails every retry")
                .because(Phrases.number(failed) + " retries in a row have failed, and the backlog is "
                        + Phrases.messages(backlog()) + '.')
                .remedy(
                        "Find the error in the application's log, and fix it. The finding ends when a message succeeds.")
                .since(inspection.ago(progress.stalled())));
    }

    /** The outcome, whatever its cause: clients have been there all the time, and have finished nothing. */
    private Optional<Finding> stalled() {
        boolean signalsProgress = inFlight() > 0 && progress.withoutAck().compareTo(timeForWork()) <= 0;
        Duration patience =
                Collections.max(List.of(signalsProgress ? LONG_JOB : STALL_PATIENCE, timeForWorkOrBackOff()));
        if (!expectsProgress()
                || !hasHadClientsFor(patience)
                || progress.stalled().compareTo(patience) <= 0) {
            return Optional.empty();
        }
        return Optional.of(consumer.warning(FindingKind.WORK_STALLED, "makes no progress")
                .because("The consumer has active clients and a backlog of " + Phrases.messages(backlog())
                        + ", but no message has been completed for " + Phrases.time(progress.stalled()) + '.')
                .remedy("Check the application's log for errors or blocked handlers, and inspect the pending messages."
                        + Silences.hint("the messages are delayed on purpose", FindingKind.WORK_STALLED))
                .since(inspection.ago(progress.stalled())));
    }

    /** A few messages may have been postponed, and a replay has the pauses of the original. */
    private boolean expectsProgress() {
        boolean hasWork = backlog() >= FAILURES_MIN
                || (info.numPending() > 0 && progress.retries().waiting() == 0);
        return hasWork && config.replayPolicy() != ReplayPolicy.ORIGINAL;
    }

    private boolean hasHadClientsFor(Duration time) {
        Duration run = progress.runs().last();
        return run != null
                && run.compareTo(time) >= 0
                && progress.withoutClient().compareTo(PATIENCE) <= 0;
    }

    private Optional<Finding> heldDeadLetters() {
        if (info.deadLetterError().isEmpty()) {
            return Optional.empty();
        }
        Finding finding = consumer.problem(FindingKind.DEAD_LETTERS_NOT_STORED, "cannot store its dead letters");
        return Optional.of(
                info.numDeadLettersHeld() == 0
                        ? finding.because("Dead letters are suspended: " + info.deadLetterError() + '.')
                                .remedy(
                                        "Update the stream or consumer that the cause names with its unchanged configuration, as a user with permission to publish to the dead letter subject. Dead letters then resume.")
                        : finding.because("No dead letter can be stored for "
                                        + Phrases.messages(info.numDeadLettersHeld()) + ": " + info.deadLetterError()
                                        + '.')
                                .remedy(
                                        "Create a stream for the consumer's dead letter subject. If that stream exists, make room in it."));
    }

    private Optional<Finding> failing() {
        ConsumerProgress.Failures failures = progress.failures();
        String how = " were terminated, or have reached max_deliver.";
        String remedy =
                "Find the error in the application's log or in the dead letters, and fix it. The finding ends when messages succeed.";
        boolean hasSucceeded = failures.outOf() > failures.inRow();
        if (failures.inRow() >= (hasSucceeded ? FAILURES_MIN : FIRST_FAILURES_MIN)) {
            return Optional.of(consumer.problem(FindingKind.CONSUMER_FAILING, "fails all its messages")
                    .because("The last " + Phrases.messages(failures.inRow()) + how)
                    .remedy(remedy)
                    .since(inspection.ago(failures.sinceFirst()))
                    .last(inspection.ago(failures.sinceLast())));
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

    /** A batch job may be late by as much as its longest pause. */
    private boolean isBetweenRuns() {
        Duration pause = progress.runs().pause();
        return pause != null
                && !config.isPush()
                && inFlight() == 0
                && progress.withoutClient().compareTo(PATIENCE) > 0
                && progress.withoutClient().compareTo(pause.multipliedBy(2)) <= 0;
    }

    /** Whether its clients may be a batch job whose pauses are not known yet: they have finished their work, and have not stayed long. */
    private boolean mayBeBatchJob() {
        ConsumerProgress.Runs runs = progress.runs();
        Duration last = runs.last();
        return !config.isPush()
                && inFlight() == 0
                && runs.pause() == null
                && (last == null
                        ? info.delivered().consumerSeq() > 0
                        : runs.hasDrained() && last.compareTo(BATCH_RUN_MAX) <= 0)
                && progress.withoutClient().compareTo(BATCH_PAUSE_MAX) <= 0;
    }

    /** A client that works on its batch has no pull request open, and an ephemeral consumer goes away by itself. */
    private Optional<Finding> withoutClient() {
        Duration patience = inFlight() > 0 ? timeForWorkOrBackOff() : PATIENCE;
        boolean isNew = info.delivered().consumerSeq() == 0 && progress.runs().last() == null;
        boolean isEphemeral = !config.isDurable() && config.inactiveThresholdNanos() > 0;
        if (isEphemeral || progress.withoutClient().compareTo(isNew ? FIRST_PATIENCE : patience) <= 0) {
            return Optional.empty();
        }
        String wants = config.isPush() ? "subscribes to " + config.deliverSubject() + " for" : "asks for";
        FindingSeverity severity = mayBeBatchJob() ? FindingSeverity.WARNING : FindingSeverity.PROBLEM;
        return Optional.of(consumer.finding(severity, FindingKind.CONSUMER_NO_CLIENT, "has no client")
                .because("No client " + wants + " its " + Phrases.messages(backlog()) + '.')
                .remedy("Start the application, or delete the consumer if it is no longer needed."
                        + Silences.hint("the application runs only occasionally", FindingKind.CONSUMER_NO_CLIENT))
                .since(inspection.ago(progress.withoutClient())));
    }

    private Optional<Finding> blocked() {
        if (info.numPending() == 0 || !haveAcksStopped() || (inFlight() > 0 && isRetrying())) {
            return Optional.empty();
        }
        Finding stuck =
                consumer.problem(FindingKind.CONSUMER_STALLED, "is stuck").since(inspection.ago(progress.withoutAck()));
        if (reachesLimit(info.numDeferred())) {
            return Optional.of(
                    stuck.because(
                                    "Unacknowledged messages block " + Phrases.messages(info.numDeferred())
                                            + " with the same keys. No more messages can wait behind them, so delivery has stopped.")
                            .remedy(
                                    "Find out why the oldest pending message is not acknowledged."
                                            + " Set max_deliver and dead letters, so that a failing message cannot block its key forever."));
        }
        if (reachesLimit(progress.retries().waiting())) {
            return Optional.of(consumer.warning(FindingKind.CONSUMER_STALLED, "is blocked by delayed retries")
                    .because("Its clients have delayed "
                            + Phrases.messages(progress.retries().waiting()) + " for a retry, which fills "
                            + nameOfLimit() + ". No new messages are delivered.")
                    .remedy("Raise " + nameOfLimit()
                            + ", so that new messages are delivered while the delayed ones wait."
                            + Silences.hint("new messages are meant to wait", FindingKind.CONSUMER_STALLED)));
        }
        if (reachesLimit(info.numAckPending())) {
            return Optional.of(stuck.because(
                            "Its clients have not acknowledged " + Phrases.messages(info.numAckPending())
                                    + ", which fills " + nameOfLimit() + ". No new messages are delivered.")
                    .remedy("Check that the application is running and sends acks, and inspect the pending messages."));
        }
        return Optional.empty();
    }

    /** With {@code max_deliver} the attempts end by themselves. */
    private Optional<Finding> redelivering() {
        boolean isBeyondBackOff =
                progress.oldestDeliveries() > Math.max(1, config.backoffNanos().size());
        boolean isEndless = config.maxDeliver() <= 0;
        if (isBeyondBackOff && !isRetrying() && progress.withoutAck().compareTo(PATIENCE) > 0) {
            FindingSeverity severity = isEndless ? FindingSeverity.PROBLEM : FindingSeverity.WARNING;
            return Optional.of(consumer.finding(severity, FindingKind.CONSUMER_REDELIVERING, "gets no acks")
                    .because("The consumer keeps redelivering " + Phrases.messages(inFlight())
                            + " that no client acknowledges.")
                    .remedy(remedyForRedeliveries())
                    .since(inspection.ago(progress.withoutAck())));
        }
        return Optional.empty();
    }

    private Optional<Finding> repeatingOne() {
        ConsumerProgress.MostDelivered message = progress.retries().mostDelivered();
        boolean endsSoon = config.maxDeliver() > 0 && config.maxDeliver() <= 2 * DELIVERIES_MAX;
        if (message != null && message.deliveries() >= DELIVERIES_MAX && !endsSoon) {
            return Optional.of(
                    consumer.warning(FindingKind.CONSUMER_REDELIVERING, "keeps redelivering a message")
                            .because("Message " + message.sequence() + " is still unacknowledged after "
                                    + Phrases.number(message.deliveries()) + " deliveries.")
                            .remedy(
                                    remedyForRedeliveries()
                                            + " To skip the message for this consumer, terminate it; a work queue or interest stream then deletes it."));
        }
        return Optional.empty();
    }

    private String remedyForRedeliveries() {
        return "Find out why the application does not acknowledge the redelivered messages. Raise ack_wait if processing needs more time"
                + (config.maxDeliver() <= 0 ? ", or set max_deliver to limit the attempts." : ".");
    }

    private Optional<Finding> fallingBehind() {
        return Optional.ofNullable(progress.growing())
                .map(growing -> consumer.warning(FindingKind.CONSUMER_BEHIND, "is falling behind")
                        .because("Messages arrive faster than they are processed: the backlog has grown to "
                                + Phrases.messages(backlog()) + '.')
                        .remedy(
                                reachesLimit(info.numAckPending())
                                        ? "Raise " + nameOfLimit()
                                                + ", which the consumer has reached, or make the clients faster."
                                        : "Add clients to the consumer, or make them faster.")
                        .since(inspection.ago(growing)));
    }

    /** Whether a client may still be working on a message whose delay has ended. */
    private boolean isRetrying() {
        Duration since = progress.retries().sinceLastDue();
        return since != null && since.compareTo(timeForWork()) <= 0;
    }

    /** The unacknowledged messages, without those that wait for a retry. */
    private long inFlight() {
        return info.numAckPending() - progress.retries().waiting();
    }

    private boolean haveAcksStopped() {
        Duration ofRedeliveries = info.ackFloor().lastActive() == null ? FIRST_PATIENCE : PATIENCE;
        return progress.withoutAck().compareTo(info.numRedelivered() > 0 ? ofRedeliveries : timeForWork()) > 0;
    }

    /** While its messages wait for the next step of the back-off, there is nothing else to ask for. */
    private Duration timeForWorkOrBackOff() {
        long backOff =
                info.numPending() > 0 ? 0 : config.backoffNanos().stream().reduce(0L, Math::max);
        return Duration.ofNanos(Math.max(timeForWork().toNanos(), backOff));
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
