package dev.natsbroker.spring.core;

import dev.natsbroker.spring.client.wire.PackedHeadReader;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Reads the subjects and headers of messages that arrive inside another message. Used by one thread at a time.
 *
 * @deprecated the listener containers no longer use it, and applications have no need to
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@Deprecated(since = "0.5.0")
public final class PackedHeads {
    private final PackedHeadReader reader;

    /** The subject and headers of a message, and the size of its header block. */
    public record Head(String subject, @Nullable Headers headers, int headersLength) {}

    /** Creates a reader for the messages of a connection with these options. */
    public PackedHeads(Options options) {
        this.reader = new PackedHeadReader(options);
    }

    /** Whether {@link #read} is certain to need no repair, if the other fields of the control line have at most {@code restLength} bytes. */
    public boolean isReadable(byte[] bytes, int from, int subjectLength, int headersLength, int restLength) {
        return reader.isReadable(bytes, from, subjectLength, headersLength, restLength);
    }

    /** Reads a subject and the header block that follows it, which must be {@linkplain #isReadable readable}. */
    public Head read(byte[] bytes, int from, int subjectLength, int headersLength) {
        return of(reader.read(bytes, from, subjectLength, headersLength));
    }

    /** Reads any subject and the header block that follows it, and logs what had to be changed. */
    public Head repair(
            byte[] bytes,
            int from,
            int subjectLength,
            int headersLength,
            String sid,
            String replyTo,
            int payloadLength) {
        return of(reader.repair(bytes, from, subjectLength, headersLength, sid, replyTo, payloadLength));
    }

    private static Head of(PackedHeadReader.Head head) {
        return new Head(head.subject(), head.headers(), head.headersLength());
    }
}
