package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.stream.core.ReadableStream;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.read.DirectGet;
import dev.natsbroker.broker.message.Subscription;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The direct gets that a stream or a replica listens to. Owned by the lane. */
final class DirectSubscriptions {
    /** All servers that can answer a direct get are one queue group. */
    private static final String QUEUE = "_sys_";

    private static final String PREFIX = "$JS.API.DIRECT.GET.";

    private final StreamHost host;
    private final DirectGet gets;
    private final Map<String, List<Subscription>> byStream = new LinkedHashMap<>();

    DirectSubscriptions(ReadableStream stream) {
        this.host = stream.host();
        this.gets = new DirectGet(stream);
    }

    /** Answers for the streams with these names, and for no others. */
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
                host.serve(PREFIX + name, QUEUE, gets.requests()),
                host.serve(PREFIX + name + ".>", QUEUE, gets.lastBySubject()));
    }

    boolean isAnswering() {
        return !byStream.isEmpty();
    }
}
