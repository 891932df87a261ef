package dev.natsbroker.broker.mqtt;

import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.mqtt.message.MessageProperties;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.store.MessageSnapshot;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lets a device call NATS services. A message with a response topic gets a reply subject, and a response to that reaches the device's own
 * subscription, with the correlation data. It is not published on the topic, for which neither side may have the permission. Owned by the event loop.
 */
final class ServiceCalls {

    /** For the most recent requests. */
    private static final int REMEMBERED_BYTES_MAX = 256 << 10;

    /** A stream that captures the request responds too. */
    private static final Pattern PUB_ACK = Pattern.compile(
            "\\{(\"error\":\\{.*},)?\"stream\":\"[^\"]+\", ?(\"domain\":\"[^\"]+\", ?)?\"seq\":\\d+(,\"duplicate\": ?true)?}");

    private final Device device;
    private final LiveSubscriptions subscriptions;

    /** The responses, without their payloads, by reply subject. */
    private final Map<String, Publication> expected = new LinkedHashMap<>();

    private @Nullable Subscription responses;
    private String inbox = "";
    private long requests;
    private int rememberedBytes;

    ServiceCalls(Device device, LiveSubscriptions subscriptions) {
        this.device = device;
        this.subscriptions = subscriptions;
    }

    /** The reply subject of a message; empty if it has no response topic. */
    String replySubjectFor(Publication request) {
        String responseSubject = MessageProperties.responseSubject(request);
        if (responseSubject == null || device.connection().isClosing()) {
            return "";
        }
        if (responses == null) {
            inbox = "_INBOX." + device.loop().uniqueId() + '.';
            responses = device.stores().client.subscribe(inbox + '*', null, this::receive);
        }
        for (Iterator<Publication> oldest = expected.values().iterator();
                rememberedBytes > REMEMBERED_BYTES_MAX;
                oldest.remove()) {
            rememberedBytes -= oldest.next().memoryBytes();
        }
        String correlation = MqttHeaders.value(request.headers(), MqttHeaders.CORRELATION);
        Publication response = new Publication(
                responseSubject,
                0,
                correlation == null ? "" : MqttHeaders.line(MqttHeaders.CORRELATION, correlation),
                new byte[0]);
        String reply = inbox + ++requests;
        expected.put(reply, response);
        rememberedBytes += response.memoryBytes();
        return reply;
    }

    private void receive(MessageSnapshot response) {
        Publication addressed = expected.get(response.subject());
        if (addressed != null
                && response.status() == 0
                && !(response.headers().isEmpty()
                        && PUB_ACK.matcher(response.text()).matches())) {
            subscriptions.deliverOwn(new Publication(
                    addressed.subject(), 0, response.headers() + addressed.headers(), response.payload()));
        }
    }

    void close() {
        device.stores().client.unsubscribe(responses);
    }
}
