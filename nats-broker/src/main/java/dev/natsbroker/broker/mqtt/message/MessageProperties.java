package dev.natsbroker.broker.mqtt.message;

import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.MqttProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts between the properties of a version 5 message and header lines. */
public final class MessageProperties {

    private static final String CONTENT_TYPE = "Content-Type";
    private static final long EXPIRY_MAX = 0xffff_ffffL;

    /** Of the headers of NATS itself, a device needs only the errors of services. */
    private static final Pattern HIDDEN = Pattern.compile("(?i)nmqtt-|nats-(?!service-error)");

    private MessageProperties() {}

    /**
     * The headers of a device's message, except for its expiry.
     *
     * @throws PacketException if the response topic is invalid
     */
    public static String toHeaders(int qos, boolean retain, MqttProperties properties) {
        StringBuilder lines = new StringBuilder(MqttHeaders.line(MqttHeaders.QOS, qos));
        if (retain) {
            lines.append(MqttHeaders.line(MqttHeaders.RETAIN, 1));
        }
        if (properties.getProperty(MqttProperties.PAYLOAD_FORMAT_INDICATOR) instanceof IntegerProperty format) {
            lines.append(MqttHeaders.line(MqttHeaders.FORMAT, format.value()));
        }
        if (properties.getProperty(MqttProperties.CONTENT_TYPE) instanceof StringProperty type) {
            lines.append(MqttHeaders.line(CONTENT_TYPE, HeaderEscapes.value(type.value())));
        }
        if (properties.getProperty(MqttProperties.RESPONSE_TOPIC) instanceof StringProperty topic) {
            String subject = Topics.toSubject(topic.value());
            if (subject == null) {
                throw new PacketException(ReasonCode.PROTOCOL_ERROR, "the response topic is empty or has a wildcard");
            }
            lines.append(respondingTo(subject));
        }
        if (properties.getProperty(MqttProperties.CORRELATION_DATA) instanceof BinaryProperty data) {
            lines.append(MqttHeaders.line(
                    MqttHeaders.CORRELATION, Base64.getEncoder().encodeToString(data.value())));
        }
        for (MqttProperty<?> property : properties.getProperties(MqttProperties.USER_PROPERTY)) {
            StringPair pair = (StringPair) property.value();
            lines.append(MqttHeaders.line(HeaderEscapes.name(pair.key), HeaderEscapes.value(pair.value)));
        }
        return lines.toString();
    }

    /** The header of a response topic. */
    public static String respondingTo(String subject) {
        return MqttHeaders.line(MqttHeaders.RESPONSE, HeaderEscapes.value(subject));
    }

    /** The subject of the message's response topic, or null. */
    public static @Nullable String responseSubject(Publication message) {
        String value = MqttHeaders.value(message.headers(), MqttHeaders.RESPONSE);
        return value == null || value.isEmpty() ? null : HeaderEscapes.unescape(value);
    }

    /** The properties of a message. A header that would make the packet invalid is left out, since a NATS client can send any. */
    public static MqttProperties of(Publication message, long nowMillis) {
        MqttProperties properties = new MqttProperties();
        long format = MqttHeaders.number(message.headers(), MqttHeaders.FORMAT);
        if (format == 0 || format == 1) {
            properties.add(new IntegerProperty(MqttProperties.PAYLOAD_FORMAT_INDICATOR, (int) format));
        }
        long secondsLeft = message.secondsLeft(nowMillis);
        if (secondsLeft <= EXPIRY_MAX) {
            properties.add(new IntegerProperty(MqttProperties.PUBLICATION_EXPIRY_INTERVAL, (int) secondsLeft));
        }
        String response = responseSubject(message);
        String topic = response == null ? null : Topics.toTopic(response);
        if (topic != null) {
            properties.add(new StringProperty(MqttProperties.RESPONSE_TOPIC, topic));
        }
        String correlation = MqttHeaders.value(message.headers(), MqttHeaders.CORRELATION);
        if (correlation != null) {
            addCorrelation(correlation, properties);
        }
        boolean isEscaped = MqttHeaders.value(message.headers(), MqttHeaders.QOS) != null;
        message.headers().lines().forEach(line -> addHeader(line, isEscaped, properties));
        return properties;
    }

    private static void addCorrelation(String base64, MqttProperties properties) {
        try {
            byte[] data = Base64.getDecoder().decode(base64);
            if (data.length <= Topics.LENGTH_MAX) {
                properties.add(new BinaryProperty(MqttProperties.CORRELATION_DATA, data));
            }
        } catch (IllegalArgumentException notBase64) {
            // left out
        }
    }

    private static void addHeader(String line, boolean isEscaped, MqttProperties properties) {
        int colon = line.indexOf(':');
        if (colon < 0 || HIDDEN.matcher(line).lookingAt()) {
            return;
        }
        String header = line.substring(0, colon);
        String text = line.substring(colon + 1).trim();
        String name = isEscaped ? HeaderEscapes.unescapeName(header) : header;
        String value = isEscaped ? HeaderEscapes.unescape(text) : text;
        if (isValid(name) && isValid(value)) {
            properties.add(
                    header.equalsIgnoreCase(CONTENT_TYPE)
                            ? new StringProperty(MqttProperties.CONTENT_TYPE, value)
                            : new UserProperty(name, value));
        }
    }

    private static boolean isValid(String text) {
        return text.indexOf(0) < 0 && ByteBufUtil.utf8Bytes(text) <= Topics.LENGTH_MAX;
    }
}
