package dev.natsbroker.broker.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.config.MqttKeys;
import dev.natsbroker.broker.mqtt.message.TopicFilter;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.PropertyValues;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.session.MqttSession;
import dev.natsbroker.broker.mqtt.session.MqttSubscription;
import dev.natsbroker.broker.mqtt.store.MqttCounters;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.mqtt.store.StoreException;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubAckPayload;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Handles SUBSCRIBE and UNSUBSCRIBE: decides what is granted, and applies it to the session and to the NATS subscriptions. Owned by the event loop. */
final class SubscribeHandler {

    private record SubAck(int packetId, List<Integer> codes) {}

    private final Device device;
    private final MqttSession session;
    private final LiveSubscriptions live;
    /** The packets of the present read. They share one change of the record and of the consumer. */
    private List<MqttSubscribeMessage> collected = List.of();

    private Set<String> collectedFilters = Set.of();

    SubscribeHandler(Device device, MqttSession session, LiveSubscriptions live) {
        this.device = device;
        this.session = session;
        this.live = live;
    }

    /** The session may be that of another user, or older than a change of permissions. */
    CompletableFuture<Void> resume() {
        Set<String> denied = denied();
        CompletableFuture<Void> resumed = session.resume(denied);
        for (MqttSubscription each : session.subscriptions()) {
            if (!denied.contains(each.filter())) {
                live.put(each);
            }
        }
        return resumed;
    }

    CompletableFuture<Void> removeDenied() {
        Set<String> denied = denied();
        denied.forEach(live::remove);
        return denied.isEmpty() ? Stages.done() : session.unsubscribe(denied);
    }

    private Set<String> denied() {
        Set<String> denied = new HashSet<>();
        for (MqttSubscription each : session.subscriptions()) {
            if (!isAllowed(each.topics())) {
                denied.add(each.filter());
            }
        }
        return denied;
    }

    boolean hasCollected() {
        return !collected.isEmpty();
    }

    /** Returns false if an earlier packet has one of its filters, whose retained messages both of them get. */
    boolean collect(MqttSubscribeMessage packet) {
        List<String> filters = packet.payload().topicSubscriptions().stream()
                .map(MqttTopicSubscription::topicFilter)
                .toList();
        if (collected.isEmpty()) {
            collected = new ArrayList<>();
            collectedFilters = new HashSet<>();
        } else if (filters.stream().anyMatch(collectedFilters::contains)) {
            return false;
        }
        collected.add(packet);
        collectedFilters.addAll(filters);
        return true;
    }

    /** Applies the collected packets when {@code earlier} has completed. */
    CompletableFuture<Void> subscribeAfter(CompletableFuture<Void> earlier) {
        List<MqttSubscribeMessage> packets = collected;
        collected = List.of();
        collectedFilters = Set.of();
        return earlier.thenCompose(completed -> subscribe(packets));
    }

    private CompletableFuture<Void> subscribe(List<MqttSubscribeMessage> packets) {
        Grants grants = new Grants();
        List<SubAck> answers = packets.stream().map(grants::decide).toList();
        Permissions checked = device.login().permissions();
        return session.subscribe(
                        grants.granted.values(),
                        grants.withRetained.values(),
                        () -> grants.granted.values().forEach(live::put),
                        () -> answers.forEach(this::send))
                .exceptionallyCompose(failure -> refuse(packets, answers, Stages.cause(failure)))
                .thenCompose(done -> device.login().permissions() == checked ? Stages.done() : removeDenied());
    }

    /** At a limit, the session has undone all of them. Those that need no consumer get another try. */
    private CompletableFuture<Void> refuse(
            List<MqttSubscribeMessage> packets, List<SubAck> answers, Throwable failure) {
        if (!StoreException.is(failure, StoreException.Kind.QUOTA)) {
            return CompletableFuture.failedFuture(failure);
        }
        device.connection()
                .refused(RefusalCause.MQTT_LIMIT, "MQTT subscription refused at a limit: " + failure.getMessage());
        boolean areMixed = !packets.stream().allMatch(SubscribeHandler::hasOnlyQos0);
        List<MqttSubscribeMessage> again = new ArrayList<>();
        for (int i = 0; i < packets.size(); i++) {
            if (areMixed && hasOnlyQos0(packets.get(i))) {
                again.add(packets.get(i));
            } else {
                send(asRefused(answers.get(i)));
            }
        }
        return again.isEmpty() ? Stages.done() : subscribe(again);
    }

    private static boolean hasOnlyQos0(MqttSubscribeMessage packet) {
        return packet.payload().topicSubscriptions().stream()
                .allMatch(each -> each.qualityOfService() == MqttQoS.AT_MOST_ONCE);
    }

    private SubAck asRefused(SubAck answer) {
        return new SubAck(
                answer.packetId,
                answer.codes.stream()
                        .map(code -> code <= MqttQoS.EXACTLY_ONCE.value() ? codeOf(ReasonCode.QUOTA_EXCEEDED) : code)
                        .toList());
    }

    private void send(SubAck answer) {
        device.writer()
                .send(new MqttSubAckMessage(
                        new MqttFixedHeader(MqttMessageType.SUBACK, false, MqttQoS.AT_MOST_ONCE, false, 0),
                        MqttMessageIdVariableHeader.from(answer.packetId),
                        new MqttSubAckPayload(answer.codes)));
    }

    private int codeOf(ReasonCode reason) {
        return (device.writer().isV5() ? reason : ReasonCode.UNSPECIFIED_ERROR).code();
    }

    CompletableFuture<Void> unsubscribe(MqttUnsubscribeMessage packet) {
        MqttMessageBuilders.UnsubAckBuilder unsubAck =
                MqttMessageBuilders.unsubAck().packetId(packet.variableHeader().messageId());
        Set<String> removed = new HashSet<>();
        packet.payload().topics().forEach(SubscribeHandler::parse);
        for (String filter : packet.payload().topics()) {
            ReasonCode reason = ReasonCode.NO_SUBSCRIPTION_EXISTED;
            if (live.remove(filter)) {
                removed.add(filter);
                reason = ReasonCode.SUCCESS;
            }
            if (device.writer().isV5()) {
                unsubAck.addReasonCode((short) reason.code());
            }
        }
        return session.unsubscribe(removed).thenRun(() -> device.writer().send(unsubAck.build()));
    }

    private static TopicFilter parse(String text) {
        TopicFilter filter = TopicFilter.parse(text);
        if (filter == null) {
            throw new PacketException(ReasonCode.MALFORMED_PACKET, "invalid topic filter " + Subjects.quote(text));
        }
        return filter;
    }

    private boolean isAllowed(TopicFilter filter) {
        byte[] queue = filter.group() == null ? null : filter.group().getBytes(UTF_8);
        for (String text : filter.subjects()) {
            byte[] subject = text.getBytes(UTF_8);
            if (device.connection().settings().hasTooManyTokens(subject)
                    || !device.permissions().maySubscribe(subject, queue)) {
                device.connection()
                        .refused(
                                RefusalCause.SUBSCRIPTION_DENIED,
                                "Subscription Violation - Subject " + Subjects.quote(subject));
                return false;
            }
        }
        return true;
    }

    /** The decisions about the SUBSCRIBE packets of one read. */
    private final class Grants {

        private final Map<String, MqttSubscription> granted = new LinkedHashMap<>();
        private final Map<String, MqttSubscription> withRetained = new LinkedHashMap<>();
        private int count = live.size();
        private long heapBytes;

        SubAck decide(MqttSubscribeMessage packet) {
            int id = (int) PropertyValues.number(
                    packet.idAndPropertiesVariableHeader().properties(), MqttProperties.SUBSCRIPTION_IDENTIFIER, 0);
            return new SubAck(
                    packet.variableHeader().messageId(),
                    packet.payload().topicSubscriptions().stream()
                            .map(each -> decide(each, id))
                            .toList());
        }

        /** Returns the code for the SUBACK. */
        private int decide(MqttTopicSubscription request, int subscriptionId) {
            String text = request.topicFilter();
            TopicFilter filter = parse(text);
            if (ByteBufUtil.utf8Bytes(filter.subjects().get(0) + Objects.toString(filter.group(), ""))
                    > device.connection().settings().maxControlLine()) {
                return codeOf(ReasonCode.TOPIC_FILTER_INVALID);
            }
            MqttSubscriptionOption option = request.option();
            boolean isShared = filter.group() != null;
            PacketException.require(
                    !isShared || !option.isNoLocal(),
                    ReasonCode.PROTOCOL_ERROR,
                    "a shared subscription must not have the option No Local");
            if (!isAllowed(filter)) {
                return codeOf(ReasonCode.NOT_AUTHORIZED);
            }
            int qos = Math.min(
                    option.qos().value(),
                    isShared || device.loop().options().mqtt().downgradeQos2Subscribe() ? 1 : 2);
            boolean isNew = !live.has(text) && !granted.containsKey(text);
            if (isNew && !reserve(LiveSubscriptions.heapBytesOf(filter))) {
                return codeOf(ReasonCode.QUOTA_EXCEEDED);
            }
            // A bridge cannot ask for these options, without which its messages would circulate and lose their flag.
            boolean isBridge = device.protocol().level().isBridge();
            MqttSubscription subscription = new MqttSubscription(
                    text,
                    qos,
                    option.isNoLocal() || (isBridge && !isShared),
                    option.isRetainAsPublished() || isBridge,
                    subscriptionId);
            granted.put(text, subscription);
            if (!isShared && wantsRetained(option, isNew)) {
                withRetained.put(text, subscription);
            }
            return qos;
        }

        private boolean reserve(long bytes) {
            if (!device.login().mayHaveSubscriptions(count + 1)) {
                device.connection()
                        .refused(
                                RefusalCause.SUBSCRIPTION_LIMIT,
                                "maximum subscriptions exceeded at " + count + "; raise max_subscriptions");
                return false;
            }
            if (!session.hasRoomForFilters(count + 1 - live.size())) {
                refuseByAccount();
                return false;
            }
            if (!device.connection().heap().admits(heapBytes + bytes)) {
                device.connection()
                        .refused(Level.ERROR, device.connection().heap().refusal("MQTT subscription refused"));
                return false;
            }
            heapBytes += bytes;
            count++;
            return true;
        }

        private void refuseByAccount() {
            device.loop().count(MqttCounters.Event.FILTER_REFUSED);

            device.connection()
                    .refused(
                            RefusalCause.MQTT_LIMIT,
                            "MQTT subscription refused: the account's kept sessions may have "
                                    + device.loop().options().get(MqttKeys.MAX_SESSION_FILTERS)
                                    + " filters: raise mqtt max_session_filters, or end unused sessions");
        }

        private static boolean wantsRetained(MqttSubscriptionOption option, boolean isNew) {
            return switch (option.retainHandling()) {
                case SEND_AT_SUBSCRIBE -> true;
                case SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS -> isNew;
                case DONT_SEND_AT_SUBSCRIBE -> false;
            };
        }
    }
}
