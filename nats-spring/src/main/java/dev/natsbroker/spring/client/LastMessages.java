package dev.natsbroker.spring.client;

import dev.natsbroker.spring.NatsException;
import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.MessageGetRequest;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.support.NatsJetStreamConstants;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads the last message of a subject without blocking, which jnats does not offer. */
public final class LastMessages {
    private static final int NOT_FOUND = 404;

    private LastMessages() {}

    /** The result is empty if the subject has no message. It completes on the thread that handles all replies. */
    public static CompletableFuture<Optional<MessageInfo>> request(
            Connection connection,
            @Nullable JetStreamOptions options,
            StreamConfiguration stream,
            String subject,
            Duration timeout) {
        String api =
                JetStreamApi.options(options, JetStreamOptions.defaultOptions()).getPrefix();
        CompletableFuture<Message> response = stream.getAllowDirect()
                ? connection.requestWithTimeout(api + "DIRECT.GET." + stream.getName() + '.' + subject, null, timeout)
                : connection.requestWithTimeout(
                        api + "STREAM.MSG.GET." + stream.getName(),
                        MessageGetRequest.lastForSubject(subject).serialize(),
                        timeout);
        return RequestTimeouts.limit(response, timeout).thenApply(message -> read(message, stream));
    }

    private static Optional<MessageInfo> read(Message response, StreamConfiguration stream) {
        if (response.isStatusMessage()) {
            return noneIf(response.getStatus().getCode() == NOT_FOUND, response.getStatus());
        }
        MessageInfo info = new MessageInfo(response, stream.getName(), stream.getAllowDirect());
        return info.isMessage()
                ? Optional.of(info)
                : noneIf(info.getApiErrorCode() == NatsJetStreamConstants.JS_NO_MESSAGE_FOUND_ERR, info);
    }

    private static Optional<MessageInfo> noneIf(boolean isMissing, Object response) {
        if (!isMissing) {
            throw new NatsException("Cannot read the last message: " + response);
        }
        return Optional.empty();
    }
}
