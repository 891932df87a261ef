package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.message.Subscription;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One subscription for each subject of a stream. They change in steps, because there may be tens of thousands. Owned by the lane. */
final class SubjectSubscriptions {

    /** The cost of a subscription, in the units of {@link dev.natsbroker.broker.jetstream.store.IncrementalTask#step}. */
    private static final int COST = 4;

    private final StreamContext context;
    private final Function<String, Subscription> subscribe;
    private final Map<String, Subscription> subjects = new LinkedHashMap<>();
    private CompletableFuture<Void> listening = CompletableFuture.completedFuture(null);

    SubjectSubscriptions(StreamContext context, Function<String, Subscription> subscribe) {
        this.context = context;
        this.subscribe = subscribe;
    }

    /** Completes when the last change has been applied. */
    CompletableFuture<Void> listening() {
        return listening;
    }

    void listenTo(Set<String> wanted) {
        Queue<String> changes = new ArrayDeque<>();
        subjects.keySet().stream().filter(subject -> !wanted.contains(subject)).forEach(changes::add);
        wanted.stream().filter(subject -> !subjects.containsKey(subject)).forEach(changes::add);
        CompletableFuture<Void> done = new CompletableFuture<>();
        listening = done;
        context.services().work().begin(work -> {
            int left = work;
            while (left > 0 && listening == done && !changes.isEmpty()) { // a later change replaces this one
                change(changes.remove());
                left -= COST;
            }
            if (left > 0) {
                done.complete(null);
            }
            return Math.max(0, left);
        });
    }

    /** Subscribes to a subject, or unsubscribes if it is subscribed. */
    private void change(String subject) {
        Subscription present = subjects.remove(subject);
        if (present == null) {
            subjects.put(subject, subscribe.apply(subject));
        } else {
            context.host().unsubscribe(present);
        }
    }
}
