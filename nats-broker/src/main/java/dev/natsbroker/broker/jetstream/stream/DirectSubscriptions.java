package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.stream.core.CommitState;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.read.DirectGet;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Subscription;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The Direct Get subscriptions of a stream or a replica. Owned by the lane. */
final class DirectSubscriptions {
    private static final String PREFIX = "$JS.API.DIRECT.GET.";

    private final StreamHost host;
    private final LaneReceiver requests;
    private final LaneReceiver lastBySubject;
    private final Map<String, List<Subscription>> byStream = new LinkedHashMap<>();

    /** @param front wraps the receivers of requests; a follower delays requests there */
    DirectSubscriptions(StreamContext context, CommitState commits, UnaryOperator<LaneReceiver> front) {
        DirectGet gets = new DirectGet(context, commits);
        this.host = context.host();
        this.requests = front.apply(gets.requests());
        this.lastBySubject = front.apply(gets.lastBySubject());
    }

    /** Serves exactly the streams with these names. */
    void answerFor(Set<String> names) {
        byStream.forEach((name, subscriptions) -> {
            if (!names.contains(name)) {
                subscriptions.forEach(host::unsubscribe);
            }
        });
        byStream.keySet().retainAll(names);
        names.forEach(name -> byStream.computeIfAbsent(name, this::subscribe));
    }

    private List<Subscription> subscribe(String name) {
        return List.of(
                host.serve(PREFIX + name, DirectGet.QUEUE, requests),
                host.serve(PREFIX + name + ".>", DirectGet.QUEUE, lastBySubject));
    }

    boolean answersFor(String name) {
        return byStream.containsKey(name);
    }
}
