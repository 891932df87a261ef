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
    private final AckScope ackScope;
    private final List<Subscription> subscriptions = new ArrayList<>();

    /** The receiver of flow control replies, until it is subscribed to their v2 subjects too. */
    private @Nullable LaneReceiver withoutV2;

    ConsumerSubscriptions(ConsumerContext context, AckScope ackScope) {
        this.context = context;
        this.ackScope = ackScope;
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
            withoutV2 = flowControl;
            listenForFlowControl();
        }
    }

    /**
     * Returns the prefix of the next flow control reply. The v2 subjects cost another subscription, so it is made only once they are in use. A
     * reply that overtakes it on another server is repeated after the next heartbeat.
     */
    String listenForFlowControl() {
        String scope = ackScope.current();
        String prefix = "$JS.FC." + (scope == null ? "" : scope + '.') + context.streamName + '.' + context.name + '.';
        if (scope != null && withoutV2 != null) {
            add(prefix + '*', withoutV2);
            withoutV2 = null;
        }
        return prefix;
    }

    private void add(String subject, LaneReceiver receiver) {
        subscriptions.add(context.host.subscribe(subject, null, receiver));
    }

    void unsubscribe() {
        subscriptions.forEach(context.host::unsubscribe);
        subscriptions.clear();
        withoutV2 = null;
    }
}
