package dev.natsbroker.spring.client.pull;

import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.PullRequestOptions;
import java.nio.charset.StandardCharsets;

/** Sends the pull requests for one consumer. {@link PullStatus} and {@link PackReader} read what answers them. Thread-safe. */
public final class PullRequests {
    /** A request that is not valid: the consumer's leader answers it at once, even if its clock stands still, and delivers nothing. */
    private static final byte[] PROBE = {'{'};

    /** Large enough that the cost of a message vanishes, and below the size at which a garbage collector treats an array specially. */
    private static final int PACK_BYTES = 256 << 10;

    private final Connection connection;
    private final String subject;

    /** Addresses a consumer in the domain of {@code options}. */
    public PullRequests(Connection connection, JetStreamOptions options, String stream, String consumer) {
        this.connection = connection;
        this.subject = subjectOf(options.getPrefix(), stream, consumer);
    }

    /** @param api the prefix of the JetStream API */
    public static String subjectOf(String api, String stream, String consumer) {
        return api + "CONSUMER.MSG.NEXT." + stream + "." + consumer;
    }

    /** The subject of the requests. */
    public String subject() {
        return subject;
    }

    /** Requests single messages. */
    void send(String replyTo, PullRequestOptions request) {
        connection.publish(subject, replyTo, request.serialize());
    }

    /** Requests packs. A server that has no packs ignores that field. */
    public void sendForPacks(String replyTo, PullRequestOptions request) {
        connection.publish(subject, replyTo, forPacks(request));
    }

    static byte[] forPacks(PullRequestOptions request) {
        String json = request.toJson();
        return (json.substring(0, json.length() - 1) + ",\"pack_bytes\":" + PACK_BYTES + "}")
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** Finds out whether requests reach the consumer: any status answers this one. */
    public void probe(String replyTo) {
        connection.publish(subject, replyTo, PROBE);
    }
}
