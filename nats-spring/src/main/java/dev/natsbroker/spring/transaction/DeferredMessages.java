package dev.natsbroker.spring.transaction;

import static io.nats.client.support.NatsJetStreamConstants.MSG_ID_HDR;

import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.OutboundMessage;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * Creates messages that are sent later, when nobody can correct them, and perhaps more than once.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class DeferredMessages {
    private static final Pattern TOKEN = Pattern.compile("(?![*>]\\z)[^ \\p{Cntrl}]+");

    private DeferredMessages() {}

    /**
     * Returns a message with a copy of the headers, and with an id if they have none.
     *
     * @throws IllegalArgumentException if the subject or a header is not valid
     */
    public static Message of(String subject, @Nullable Headers headers, byte @Nullable [] body) {
        requireLiteral(subject);
        Headers own = new Headers();
        if (headers != null) {
            CopiedHeaders.toSend(headers).forEach((name, values) -> OutboundMessage.putHeader(own, name, values));
        }
        if (!StringUtils.hasText(own.getFirst(MSG_ID_HDR))) {
            own.put(MSG_ID_HDR, UUID.randomUUID().toString());
        }
        return NatsMessage.builder()
                .subject(subject)
                .headers(own)
                .data(body == null ? new byte[0] : body)
                .build();
    }

    private static void requireLiteral(String subject) {
        for (String token : subject.split("\\.", -1)) {
            if (!TOKEN.matcher(token).matches()) {
                throw new IllegalArgumentException("Cannot publish to '" + subject + "': a subject is tokens between"
                        + " dots, which must not be empty or wildcards, and not contain white space");
            }
        }
    }
}
