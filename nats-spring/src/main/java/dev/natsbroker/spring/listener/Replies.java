package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.producer.Producers;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.partition.PartitionedMessage;
import dev.natsbroker.spring.result.ResultMessages;
import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.PublishInstructions;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.lang.reflect.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Sends the return values of listeners to the requester, or to the {@code @SendTo} subjects. Thread-safe. */
final class Replies {
    private static final Logger log = OneLineLogger.of(Replies.class);
    private static final int DESCRIPTION_LENGTH_MAX = 1000;
    private static final byte[] EMPTY = {};

    private final PayloadConverters converters;
    private final List<SubjectPattern> sendTo;
    private final SendInterceptors interceptors;
    private final boolean includeExceptionMessage;
    private final ListenerObservation observation;

    Replies(PayloadConverters converters, CoreListenerOptions options, ListenerObservation observation) {
        this.converters = converters;
        this.sendTo = options.sendTo();
        this.interceptors = options.sendInterceptors();
        this.includeExceptionMessage = options.includeExceptionMessage();
        this.observation = observation;
    }

    boolean hasSendTo() {
        return !sendTo.isEmpty();
    }

    /**
     * Sends a value for {@code message}, which {@code pattern} had matched.
     *
     * @param isSeveral whether the value is declared as a collection of messages
     * @param type the declared type of a payload
     */
    void send(
            Connection connection,
            Message message,
            SubjectPattern pattern,
            Object value,
            boolean isSeveral,
            Type type) {
        String requester = requesterOf(message);
        if (requester == null && sendTo.isEmpty()) {
            log.debug(
                    "Discarding the value returned for a message on '{}': no reply subject and no @SendTo",
                    message.getSubject());
            return;
        }
        if (!ResultMessages.areSeveral(value, isSeveral)) {
            sendOne(connection, message, pattern, requester, ResultMessages.one(value, type, converters));
            return;
        }
        List<OutboundMessage> replies = ResultMessages.several(value, type, converters);
        replies.forEach(reply -> sendOne(connection, message, pattern, requester, reply));
        if (replies.isEmpty()) {
            sendNoValue(connection, message);
        }
    }

    private void sendOne(
            Connection connection,
            Message message,
            SubjectPattern pattern,
            @Nullable String requester,
            OutboundMessage reply) {
        PublishInstructions.removeCopied(reply.headers(), message.getHeaders());
        if (requester != null) {
            Headers headers = interceptors.isEmpty() ? reply.headers() : interceptors.apply(requester, reply.headers());
            publish(connection, requester, headers, reply.body());
            return;
        }
        for (SubjectPattern target : sendTo) {
            String subject =
                    target.hasVariables() ? target.expand(pattern.variablesOf(message.getSubject())) : target.subject();
            Headers keyed = new Headers(reply.headers());
            MessageKeys.inherit(message.getHeaders(), keyed);
            Headers headers = interceptors.isEmpty() ? keyed : interceptors.apply(subject, keyed);
            observation.send(
                    subject, target.pattern(), headers, () -> publish(connection, subject, headers, reply.body()));
        }
    }

    /** The subject on which somebody waits for this listener's reply; null if there is none. */
    private @Nullable String requesterOf(Message message) {
        String replyTo = message.getReplyTo();
        return replyTo == null || hasSendTo() && ListenerMessageIds.isFromListener(message) ? null : replyTo;
    }

    private static void publish(Connection connection, String subject, @Nullable Headers headers, byte[] body) {
        OutboundMessage.requireFits(connection, subject, headers, body);
        PartitionedMessage addressed = Producers.address(connection, subject, headers);
        if (addressed == null) {
            connection.publish(subject, headers, body);
        } else {
            connection.publish(addressed.subject(), addressed.headers(), body);
        }
    }

    /** Tells a requester that there is no value. */
    void sendNoValue(Connection connection, Message message) {
        String requester = requesterOf(message);
        if (requester != null) {
            publishEmpty(connection, requester, new Headers().put(NatsHeaders.NO_VALUE, "true"));
        }
    }

    /** Sends an error reply (ADR-32) if the message is a request. */
    void sendError(Connection connection, Message message, Throwable failure) {
        String requester = requesterOf(message);
        if (requester != null) {
            ErrorReplyException reply = ErrorReplyException.of(failure, includeExceptionMessage);
            Headers headers = new Headers();
            headers.put(NatsHeaders.SERVICE_ERROR, headerText(reply.getDescription()));
            headers.put(NatsHeaders.SERVICE_ERROR_CODE, Integer.toString(reply.getCode()));
            publishEmpty(connection, requester, headers);
        }
    }

    private void publishEmpty(Connection connection, String requester, Headers headers) {
        Headers sent = headers;
        if (!interceptors.isEmpty()) {
            sent = interceptors.apply(requester, headers);
            OutboundMessage.requireFits(connection, requester, sent, EMPTY);
        }
        connection.publish(requester, sent, EMPTY);
    }

    /** A header's value is one line of printable ASCII. */
    private static String headerText(String text) {
        String line = text.replaceAll(" *[^\\x20-\\x7e]+ *", " ").trim();
        return line.length() <= DESCRIPTION_LENGTH_MAX ? line : line.substring(0, DESCRIPTION_LENGTH_MAX);
    }
}
