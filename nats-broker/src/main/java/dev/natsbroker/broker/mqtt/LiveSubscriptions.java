package dev.natsbroker.broker.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.account.SubscriptionSize;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.ClientSink;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.TracedConnection;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.message.TopicFilter;
import dev.natsbroker.broker.mqtt.session.MqttSubscription;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The NATS subscriptions of a client's topic filters. Changed on the event loop; read by monitoring. */
final class LiveSubscriptions {
    /** What the session keeps of a filter besides its text. */
    private static final int FILTER_BYTES = 300;

    private final Device device;
    private final LiveDelivery delivery;
    private final Map<String, FilterSink> byFilter = new ConcurrentHashMap<>(2);

    LiveSubscriptions(Device device, LiveDelivery delivery) {
        this.device = device;
        this.delivery = delivery;
    }

    /** Adds a subscription, or replaces its options without interrupting it. */
    void put(MqttSubscription granted) {
        FilterSink existing = byFilter.get(granted.filter());
        if (existing != null) {
            existing.granted = granted;
        } else if (!device.connection().isClosing()) {
            FilterSink sink = new FilterSink(granted);
            byFilter.put(granted.filter(), sink);
            sink.subscriptions.forEach(
                    each -> device.connection().heap().subscribe(interest(), each, sessionBytesOf(each.subject())));
        }
    }

    /** Returns whether the subscription existed. */
    boolean remove(String filter) {
        FilterSink sink = byFilter.remove(filter);
        if (sink != null) {
            sink.subscriptions.forEach(each -> device.connection().heap().unsubscribe(interest(), each));
        }
        return sink != null;
    }

    private Interest interest() {
        return device.login().account().interest();
    }

    private static int sessionBytesOf(byte[] subject) {
        return FILTER_BYTES + 2 * subject.length;
    }

    /** About the heap that a subscription to {@code filter} will take. */
    static long heapBytesOf(TopicFilter filter) {
        return SubscriptionSize.ofAll(filter.subjects())
                + filter.subjects().stream()
                        .mapToInt(subject -> sessionBytesOf(subject.getBytes(UTF_8)))
                        .sum();
    }

    boolean has(String filter) {
        return byFilter.containsKey(filter);
    }

    int size() {
        return byFilter.size();
    }

    List<Subscription> all() {
        return byFilter.values().stream()
                .flatMap(sink -> sink.subscriptions.stream())
                .toList();
    }

    /** Sends a message that is for this client alone, if it has a subscription to it. */
    void deliverOwn(Publication message) {
        if (device.mayReceive(message.subject(), null)) {
            byFilter.values().stream()
                    .map(sink -> sink.granted)
                    .filter(granted -> granted.topics().matches(message.subject()))
                    .findFirst()
                    .ifPresent(granted -> delivery.send(message, granted));
        }
    }

    void close() {
        byFilter.keySet().forEach(this::remove);
    }

    private final class FilterSink implements ClientSink {

        private final List<Subscription> subscriptions;
        private final boolean beginsWithWildcard;
        private volatile MqttSubscription granted;

        FilterSink(MqttSubscription granted) {
            TopicFilter filter = granted.topics();
            byte[] queue = filter.group() == null ? null : filter.group().getBytes(UTF_8);
            this.granted = granted;
            this.beginsWithWildcard = filter.beginsWithWildcard();
            this.subscriptions = filter.subjects().stream()
                    .map(subject -> subject.getBytes(UTF_8))
                    .map(subject -> new Subscription(this, subject, queue, subject))
                    .toList();
        }

        @Override
        public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
            MqttSubscription options = granted;
            ClientConnection connection = device.connection();
            if (subscription.isClosed()
                    || connection.isClosing()
                    || denies(message, subscription)
                    || (options.noLocal() && message.origin() == connection)) {
                return false;
            }
            if ((options.qos() > 0 && comesFromConsumer(message)) || delivery.deliver(message, options, batch)) {
                subscription.countDelivery(batch == connection.loop().batch());
                return true;
            }
            return false;
        }

        private static boolean comesFromConsumer(Message message) {
            return MqttHeaders.isStored(message)
                    && !(message.origin() instanceof ClientConnection publisher && !MqttServer.isMqtt(publisher));
        }

        @Override
        public boolean denies(Message message, Subscription subscription) {
            return (beginsWithWildcard && message.shownBuffer()[message.shownOffset()] == '$')
                    || !device.permissions().mayReceive(message, subscription);
        }

        @Override
        public TracedConnection traced() {
            return device.connection().traced();
        }
    }
}
