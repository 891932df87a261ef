package dev.natsbroker.spring.client;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.ApiResponse;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerCreateRequest;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfo;
import io.nats.client.impl.Headers;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Updates consumers and streams without undoing what another instance has just done. An update names the revision that it is based on, and is worked
 * out again if the server refuses that. nats-server ignores the headers, and applies any update. Calls block.
 */
public record ConfigurationWriter(Connection connection, JetStreamOptions options) {
    private static final int ATTEMPTS = 50;
    private static final String REWIND = "Broker-Rewind";

    /** Makes requests from what it is given. */
    public interface Step<T, R> {
        R apply(T given) throws IOException, JetStreamApiException;
    }

    /** Gives {@code change} the consumer as it is now, and again whenever its {@link #update} turns out to be outdated. */
    public ConsumerInfo changeConsumer(String stream, String name, Step<ConsumerInfo, ConsumerInfo> change)
            throws IOException, JetStreamApiException {
        return change("CONSUMER.INFO." + stream + "." + name, ConsumerInfo::new, change);
    }

    /** @param wanted returns the configuration that it was given if nothing is to change */
    public StreamInfo changeStream(String name, Function<StreamInfo, StreamConfiguration> wanted)
            throws IOException, JetStreamApiException {
        return change("STREAM.INFO." + name, StreamInfo::new, present -> {
            byte[] body = wanted.apply(present).serialize();
            return Arrays.equals(body, present.getConfiguration().serialize())
                    ? present
                    : new StreamInfo(request("STREAM.UPDATE." + name, basedOn(present), body)).throwOnHasError();
        });
    }

    private <I extends ApiResponse<I>> I change(String info, Function<Message, I> reader, Step<I, I> change)
            throws IOException, JetStreamApiException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                Message present = request(info, new Headers().put("Broker-Show-Revision", "true"), null);
                return change.apply(reader.apply(present).throwOnHasError());
            } catch (JetStreamApiException e) {
                if (e.getApiErrorCode() != ErrorCodes.OUTDATED_REVISION) {
                    throw e;
                }
            }
        }
        throw new IOException("Others have changed it first, " + ATTEMPTS + " times in a row");
    }

    /**
     * Uses the subject that jnats would, which is the one that a restricted user may publish to.
     *
     * @param backTo from which sequence on the consumer is to deliver the added subjects, which {@link #isRewound} confirms; 0 for its position
     */
    public ConsumerInfo update(ConsumerInfo present, ConsumerConfiguration wanted, long backTo)
            throws IOException, JetStreamApiException {
        String filter = wanted.getFilterSubject();
        String subject = (wanted.hasMultipleFilterSubjects() || options.isOptOut290ConsumerCreate()
                ? "CONSUMER.DURABLE.CREATE.%s.%s"
                : filter == null || filter.equals(">") ? "CONSUMER.CREATE.%s.%s" : "CONSUMER.CREATE.%s.%s.%s");
        String stream = present.getStreamName();
        Headers headers = backTo > 0 ? basedOn(present).put(REWIND, Long.toString(backTo)) : basedOn(present);
        byte[] body = new ConsumerCreateRequest(stream, wanted, ConsumerCreateRequest.Action.Update).serialize();
        return new ConsumerInfo(request(subject.formatted(stream, present.getName(), filter), headers, body))
                .throwOnHasError();
    }

    public static boolean isRewound(ConsumerInfo updated) {
        return JsonValueUtils.readBoolean(updated.getJv(), "rewound");
    }

    /**
     * Moves a consumer back to a sequence, or further to its first unacknowledged message.
     *
     * @param plainResets what a server that ignores the header gets instead, until it is back far enough; 0 is the first unacknowledged message
     */
    public void rewind(ConsumerInfo consumer, long sequence, long... plainResets)
            throws IOException, JetStreamApiException {
        String subject = "CONSUMER.RESET." + consumer.getStreamName() + "." + consumer.getName();
        for (long plain : plainResets) {
            byte[] body = ("{\"seq\":" + plain + "}").getBytes(StandardCharsets.UTF_8);
            var reset = new ConsumerInfo(request(subject, new Headers().put(REWIND, Long.toString(sequence)), body));
            if (JsonValueUtils.readLong(reset.throwOnHasError().getJv(), "reset_seq", Long.MAX_VALUE) <= sequence) {
                return;
            }
        }
    }

    private static Headers basedOn(ApiResponse<?> present) {
        String revision = JsonValueUtils.readString(present.getJv(), "revision");
        return revision == null ? new Headers() : new Headers().put("Broker-Expected-Revision", revision);
    }

    private Message request(String name, Headers headers, byte @Nullable [] body) throws IOException {
        String prefix = JetStreamApi.options(options, JetStreamApi.optionsOf(connection))
                .getPrefix();
        try {
            Message response = connection.request(prefix + name, headers, body, options.getRequestTimeout());
            if (response == null || response.getData().length == 0) {
                throw new IOException("Timeout or no response waiting for NATS JetStream server");
            }
            return response;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }
}
