package dev.natsbroker.app.migrate;

import dev.natsbroker.broker.jetstream.engine.MigrationStep;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Moves one stream: copy, rehearse, freeze the old stream, copy the rest with the consumers, complete the new stream. The completion is the only
 * step that cannot be undone. Not thread-safe.
 */
final class StreamMigration {

    /** How often an attempt may bring no progress. */
    private static final int ATTEMPTS = 10;

    private final ApiClient old;
    private final String name;
    private final MigrateOptions options;
    private final Consumer<String> report;
    private final NewStream target;
    private final MessageSync messages;
    private final OldConsumers consumers;
    private List<ConsumerDetails> added = List.of();

    StreamMigration(
            ApiClient old, ApiClient destination, String name, MigrateOptions options, Consumer<String> report) {
        this.old = old;
        this.name = name;
        this.options = options;
        this.report = report;
        this.target = new NewStream(destination, name, options.replicas());
        this.messages = new MessageSync(old, name, target, report);
        this.consumers = new OldConsumers(old, name);
    }

    StreamStatus status() {
        return StreamStatus.of(old.info(name, false), target);
    }

    /** Copies the messages that the old stream has now. */
    StreamStatus copy() {
        StreamStatus status = status();
        if (status.phase() != StreamStatus.Phase.COPYING) {
            throw new MigrationException(status.text());
        }
        target.prepare(status.settings(), status.info().created());
        messages.follow(status.info());
        return status;
    }

    /** Switches to the new stream, which gets {@code moreConsumers} besides the old ones, holding {@code switching} while neither is in service. */
    void move(Lock switching, List<ConsumerDetails> moreConsumers) {
        added = moreConsumers;
        StreamStatus found = status();
        MigrationStep.SetSources sources = new OldSources(old, name, found.settings()).awaitPositions();
        StreamStatus status = found.phase() == StreamStatus.Phase.FROZEN ? found : rehearse();
        if (status.phase() == StreamStatus.Phase.FROZEN) { // fails if the interrupted run has completed it after all
            target.prepare(status.settings(), status.info().created());
        }
        target.apply(sources);
        switching.lock();
        try {
            switchOver(status);
        } finally {
            switching.unlock();
        }
    }

    /** Does the work of the pause until it is quick enough. This also finds what the new system rejects, and loads the code on both sides. */
    private StreamStatus rehearse() {
        Duration best = Duration.ofDays(365);
        for (int failed = 0; failed < ATTEMPTS; ) {
            long start = System.nanoTime();
            StreamStatus status = copy();
            setConsumers(consumers.read(status.info()), status.info());
            Duration expected =
                    Polling.since(start).multipliedBy(2).plus(OldConsumers.DRAIN); // doubled for the updates
            if (expected.compareTo(options.maxPause()) <= 0) {
                return status;
            }
            if (expected.compareTo(best) < 0) {
                best = expected;
            } else {
                failed++;
            }
        }
        throw new MigrationException("the pause would take about " + best.toMillis()
                + " ms; repeat the command under less load, or raise --max-pause from "
                + options.maxPause().toMillis());
    }

    private void switchOver(StreamStatus status) {
        long start = System.nanoTime();
        Freeze freeze = new Freeze(old, name, status.settings());
        List<String> inexact;
        try {
            freeze.begin();
            inexact = copyRest(status);
        } catch (RuntimeException e) {
            throw undo(freeze, MigrationException.of(e));
        }
        try {
            target.complete(status.settings());
        } catch (MigrationException e) {
            throw target.isStillCopy(status.settings())
                    ? undo(freeze, e)
                    : e.and("the old stream stays FROZEN, because the new one may be in service: repeat the command");
        }
        report.accept("moved " + target.messages() + " messages up to sequence " + target.last() + ", pause "
                + Polling.since(start).toMillis() + " ms");
        reportLimits(status, inexact);
        try {
            requireNoLateWrites(status.settings());
        } catch (MigrationException e) {
            throw e.and("this was the last check: the new stream is in service");
        }
    }

    /** Returns the names of the consumers that will redeliver. */
    private List<String> copyRest(StreamStatus status) {
        if (OldConsumers.canPause(status.info())) {
            consumers.pause();
        }
        messages.follow(old.info(name, false));
        consumers.drain();
        List<ConsumerDetails> states = consumers.read(status.info());
        StreamDetails info = equalize(); // second, so that what the states call acknowledged is removed
        setConsumers(states, info);
        requireNoLateWrites(status.settings());
        return states.stream()
                .filter(consumer -> !consumer.isExact(info))
                .map(ConsumerDetails::name)
                .toList();
    }

    /** Follows the frozen stream, from which acks and expiry still remove messages, until the copy equals one of its states. */
    private StreamDetails equalize() {
        for (int attempt = 1; ; attempt++) {
            StreamDetails info = messages.follow(old.info(name, false));
            if (info.last() == target.last() && info.messages() == target.messages()) {
                return info;
            }
            if (attempt == ATTEMPTS) {
                throw new MigrationException("the copy has " + target.messages() + " messages up to sequence "
                        + target.last() + ", the old stream " + info.messages() + " up to " + info.last()
                        + " (if this persists, delete the copy in the new system)");
            }
        }
    }

    private void setConsumers(List<ConsumerDetails> states, StreamDetails info) {
        target.apply(new MigrationStep.SetConsumers(Stream.concat(states.stream(), added.stream())
                .map(consumer -> consumer.copy(info, options.replicas() != 0))
                .toList()));
    }

    private void requireNoLateWrites(StreamSettings settings) {
        StreamDetails info = old.info(name, false);
        if (settings.acceptsWrites() && !StreamSettings.isFrozen(info)) {
            throw new MigrationException("a client has given the old stream subjects again during the switch");
        }
        if (info.last() > target.last() && !settings.growsByItself()) {
            throw new MigrationException("the old stream has stored the sequences " + (target.last() + 1) + " to "
                    + info.last() + " after it was frozen");
        }
    }

    private MigrationException undo(Freeze freeze, MigrationException cause) {
        try {
            freeze.undo();
        } catch (MigrationException e) {
            return cause.and("the old stream may still be FROZEN: repeat the command, or give it its subjects "
                    + freeze.settings().json().path("subjects") + " back");
        }
        try {
            consumers.resume();
            return cause.and("the old stream is in service again");
        } catch (MigrationException e) {
            return cause.and(
                    "the old stream accepts writes again, but its consumers may still be paused: repeat the command");
        }
    }

    private void reportLimits(StreamStatus status, List<String> inexact) {
        if (!inexact.isEmpty()) {
            report.accept(
                    "the old server does not reveal which messages are unacknowledged, so these consumers may deliver some again: "
                            + String.join(", ", inexact));
        }
        if (!OldConsumers.canPause(status.info())
                && status.info().json().path("state").path("consumer_count").asInt(0) > 0) {
            report.accept(
                    "the old server cannot pause consumers: what they deliver from now on is also delivered by the new system");
        }
        if (status.settings().origins().stream().anyMatch(StreamSettings::isExternal)) {
            report.accept("it has an external origin, which the new system must reach under the same prefix"
                    + (status.settings().isMirror()
                            ? "; the old mirror goes on reading it until you delete that"
                            : ""));
        }
    }
}
