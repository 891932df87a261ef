package dev.natsbroker.spring.listener.jetstream.queue;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.core.StreamPosition;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.StreamDefinitions;
import dev.natsbroker.spring.listener.jetstream.answer.Counters;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessages;
import dev.natsbroker.spring.listener.jetstream.call.ListenerObserver;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The collaborators that a container passes to each run.
 *
 * @param observer observes handler invocations
 * @param positions where an ordered consumer resumes, by the name of its stream or partition
 * @param failedMessages the state of failed messages that await redelivery
 * @param onFailure notified when consuming is not possible, once per reason
 * @param onStreams notified of the streams that the listener's stream turns out to consist of
 * @param ofOtherListeners the subjects of the application's other consumers of that stream
 */
public record ListenerParts(
        ConsumerSettings consumer,
        ListenerSettings settings,
        boolean hasDefaultPrefetch,
        StreamDefinitions streams,
        Executor executor,
        ListenerObserver observer,
        ScheduledExecutorService scheduler,
        NatsClock clock,
        Counters counters,
        Function<String, StreamPosition> positions,
        FailedMessages failedMessages,
        Consumer<Throwable> onFailure,
        Consumer<List<String>> onStreams,
        List<String> ofOtherListeners) {}
