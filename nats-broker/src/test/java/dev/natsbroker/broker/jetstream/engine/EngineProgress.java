package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.StreamModel.Phase;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Nothing is stuck on a server whose faults have ended, although nobody restarts it: its streams take messages, its consumers deliver all
 * that they owe, its schedules fire, and its mirrors and sources catch up.
 */
final class EngineProgress {
    /** What a full stream with the discard policy {@code new} answers. */
    private static final String AT_LIMIT = "(?s).*maximum (messages|bytes|messages per subject) exceeded.*";

    private final EngineClient client;
    private final EngineLife server;
    private final Runnable passTime;
    private final Set<String> storing = new HashSet<>();

    EngineProgress(EngineClient client, EngineLife server, Runnable passTime) {
        this.client = client;
        this.server = server;
        this.passTime = passTime;
    }

    void check() {
        Deadline usual = new Deadline(Deadline.USUAL, client.clock::nanoTime, this::work);
        Deadline ofCopies = new Deadline(Deadline.WITH_COPIES, client.clock::nanoTime, this::work);
        work();
        usual.await(() -> "the store: " + server.troubles, () -> !server.hasFailed());
        for (StreamModel stream : streams()) {
            usual.await("a new message in " + stream.name, () -> stores(stream));
        }
        for (StreamModel stream : streams()) {
            awaitConsumers(stream, ofCopies);
        }
        awaitNoProblem(ofCopies, client::problemOfLateWork);
    }

    private List<StreamModel> streams() {
        return client.streams.values().stream()
                .filter(each -> each.phase == Phase.THERE)
                .toList();
    }

    private void work() {
        client.finishDeliveries();
        passTime.run();
    }

    private boolean stores(StreamModel stream) {
        if (stream.kind == StreamKind.MIRROR || storing.contains(stream.name)) {
            return true;
        }
        streams().stream()
                .filter(each -> each.kind != StreamKind.MIRROR && !storing.contains(each.name))
                .forEach(each -> client.publishOne(each, answer -> {
                    if (!answer.contains("\"error\"") || answer.matches(AT_LIMIT)) {
                        storing.add(each.name);
                    }
                }));
        return false;
    }

    /** Only for the messages that are there now, because a schedule may go on for ever. */
    private void awaitConsumers(StreamModel stream, Deadline deadline) {
        long last = stream.last().last();
        for (ConsumerModel consumer : stream.consumers.values()) {
            Supplier<List<Long>> owed = () -> consumer.owed(stream.last(), last);
            deadline.await(
                    () -> stream.name + " > " + consumer.name + " to finish " + owed.get() + ": " + consumer.last(),
                    () -> owed.get().isEmpty());
        }
    }

    private static void awaitNoProblem(Deadline deadline, Supplier<String> problem) {
        deadline.await(problem, () -> problem.get().isEmpty());
    }
}
