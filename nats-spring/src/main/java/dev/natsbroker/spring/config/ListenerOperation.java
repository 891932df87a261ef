package dev.natsbroker.spring.config;

import dev.natsbroker.spring.listener.method.MessageSignature;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Describes what one method of a listener receives and sends, for a description of the application such as AsyncAPI.
 *
 * @param name the listener's id, followed by the method's name if the listener has several
 * @param connection the name of its connection
 * @param source where its messages come from
 * @param subjects the subjects of its messages; empty for all of a stream
 * @param signature what it reads from a message, and its result
 * @param sendTo the subjects of its results
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record ListenerOperation(
        String name,
        String connection,
        Source source,
        List<SubjectPattern> subjects,
        MessageSignature signature,
        List<SubjectPattern> sendTo) {

    /** Where messages come from. */
    public sealed interface Source {}

    /**
     * A core subscription.
     *
     * @param queue its queue group; null for none
     */
    public record FromSubscription(@Nullable String queue) implements Source {}

    /**
     * An endpoint of a service.
     *
     * @param service the name of the service
     * @param version its version
     * @param description its description; may be empty
     * @param queue the endpoint's queue group; null for none
     * @param metadata the endpoint's metadata
     */
    public record FromService(
            String service,
            String version,
            String description,
            @Nullable String queue,
            Map<String, String> metadata) implements Source {}

    /**
     * A consumer.
     *
     * @param stream the name of the stream
     * @param consumer the durable name; null for an ordered consumer
     * @param orderBy the placeholder by which messages are ordered, or {@code key} for their keys; null for none
     * @param deadLetter the subject of dead letters as configured; null for none
     * @param types the types of message that the method takes; empty for any
     * @param typeHeader the header with a message's type; null for the CloudEvents attribute
     */
    public record FromStream(
            String stream,
            @Nullable String consumer,
            @Nullable String orderBy,
            @Nullable String deadLetter,
            List<String> types,
            @Nullable String typeHeader)
            implements Source {}

    /**
     * A key-value bucket.
     *
     * @param bucket its name
     */
    public record FromBucket(String bucket) implements Source {}
}
