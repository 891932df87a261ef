package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.Unsigned;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Another stream that a mirror or a stream with sources copies from.
 *
 * @param name its name
 * @param optStartSeq first sequence, 0 for all, unsigned
 * @param optStartTime first time
 * @param filterSubject the subject filter; empty for all
 * @param subjectTransforms several filters, each with a subject transform
 * @param external how to reach it in another account or domain
 * @param consumer an existing consumer to use
 */
public record StreamSource(
        String name,
        @OmitEmpty @Unsigned long optStartSeq,
        @OmitEmpty @Nullable Instant optStartTime,
        @OmitEmpty String filterSubject,
        @OmitEmpty List<SubjectTransformConfig> subjectTransforms,
        @OmitEmpty @Nullable ExternalStream external,
        @OmitEmpty @Nullable StreamConsumerSource consumer) {

    /** A source for all messages of a stream in the same account. */
    public static StreamSource of(String name) {
        return new StreamSource(name, 0, null, "", List.of(), null, null);
    }

    public StreamSource {
        subjectTransforms = List.copyOf(subjectTransforms);
    }

    /**
     * The key that distinguishes the sources of a stream, as written in the header of their messages: the name with the hashes of API prefix
     * and consumer, the filters, and the destinations. Parts are separated by spaces, multiple filters by form feeds.
     */
    public String indexName() {
        String index = placeName();
        if (consumer != null) {
            index += ":C=" + ShortHash.of(consumer.name());
        }
        return index + ' ' + filterIndex() + ' ' + destinationIndex();
    }

    private String placeName() {
        return external == null ? name : name + ':' + ShortHash.of(external.apiPrefix());
    }

    private String filterIndex() {
        return subjectTransforms.isEmpty()
                ? orAll(filterSubject)
                : subjectTransforms.stream()
                        .map(transform -> orAll(transform.source()))
                        .collect(Collectors.joining("\f"));
    }

    private String destinationIndex() {
        return subjectTransforms.isEmpty()
                ? orAll("")
                : subjectTransforms.stream()
                        .map(transform -> orAll(transform.destination()))
                        .collect(Collectors.joining("\f"));
    }

    private static String orAll(String subject) {
        return subject.isEmpty() ? ">" : subject;
    }

    /** The key that distinguishes the consumers that sources use. */
    public String consumerIndexName() {
        return placeName() + ' ' + (consumer == null ? "" : consumer.name());
    }
}
