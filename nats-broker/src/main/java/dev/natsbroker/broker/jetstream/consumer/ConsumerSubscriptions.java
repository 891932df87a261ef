package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.DenialNotice;
import dev.natsbroker.broker.message.Subscription;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The internal subscriptions of a consumer. Owned by the lane. */
final class ConsumerSubscriptions {
    private final ConsumerContext context;
    private final @Nullable String v2Scope;
    private final List<Subscription> subscriptions = new ArrayList<>();

    /** @param v2Scope the domain and the account hash for v2 subjects; null for v1 */
    ConsumerSubscriptions(ConsumerContext context, @Nullable String v2Scope) {
        this.context = context;
        this.v2Scope = v2Scope;
    }

    void subscribe(LaneReceiver next, LaneReceiver acks, LaneReceiver flowControl) {
        String name = context.streamName + "." + context.name;
        subscriptions.add(context.host.serve("$JS.API.CONSUMER.MSG.NEXT." + name, null, next));
        if (context.hasAckSubjects()) {
            add("$JS.ACK." + name + ".>", acks);
        } else if (context.keepsDenied()) {
            add("$JS.ACK." + name + ".*.*.*.*.*" + DenialNotice.SUFFIX, acks);
        }
        if (context.config().flowControl()) {
            add("$JS.FC." + name + ".*", flowControl);
            if (v2Scope != null) {
                add("$JS.FC." + v2Scope + '.' + name + ".*", flowControl);
            }
        }
    }

    private void add(String subject, LaneReceiver receiver) {
        subscriptions.add(context.host.subscribe(subject, null, receiver));
    }

    void unsubscribe() {
        subscriptions.forEach(context.host::unsubscribe);
        subscriptions.clear();
    }
}
