package dev.natsbroker.spring.client.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Options;
import io.nats.client.impl.Headers;
import io.nats.client.support.IncomingHeadersProcessor;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the subjects and headers of messages that arrive inside another message, with the repairs that {@code FilteredSocket} makes to a
 * message of its own. Used by one thread at a time.
 */
public final class PackedHeadReader {
    private final MessageRepair repair;
    private final ControlLine line = new ControlLine();
    private final boolean utf8;

    /** The subject and headers of a message, and the size of its header block. */
    public record Head(String subject, @Nullable Headers headers, int headersLength) {}

    /** Creates a reader for the messages of a connection with these options. */
    public PackedHeadReader(Options options) {
        this.repair = MessageRepair.of(options);
        this.utf8 = options.supportUTF8Subjects();
    }

    /** Whether {@link #read} is certain to need no repair, if the other fields of the control line have at most {@code restLength} bytes. */
    public boolean isReadable(byte[] bytes, int from, int subjectLength, int headersLength, int restLength) {
        int headers = from + subjectLength;
        for (int i = from; i < headers; i++) {
            if (bytes[i] == '\r' || bytes[i] == '\t') {
                return false;
            }
        }
        return subjectLength + restLength <= repair.maxControlLine()
                && (headersLength == 0 || HeaderBlocks.isReadable(bytes, headers, headers + headersLength, true));
    }

    /** Reads a subject and the header block that follows it, which must be {@linkplain #isReadable readable}. */
    public Head read(byte[] bytes, int from, int subjectLength, int headersLength) {
        return head(bytes, from, subjectLength, from + subjectLength, headersLength);
    }

    /**
     * Reads any subject and the header block that follows it, and logs what had to be changed.
     *
     * @param sid the id of the subscription, which like the next two counts towards the longest control line
     * @param replyTo the message's ack subject
     */
    public Head repair(
            byte[] bytes,
            int from,
            int subjectLength,
            int headersLength,
            String sid,
            String replyTo,
            int payloadLength) {
        String sizes = (headersLength == 0 ? "" : headersLength + " ") + (headersLength + payloadLength);
        byte[] single = Ascii.bytes((headersLength == 0 ? "MSG " : "HMSG ")
                + Ascii.text(bytes, from, subjectLength) + " " + sid + " " + replyTo + " " + sizes + "\r\n"
                + Ascii.text(bytes, from + subjectLength, headersLength));
        if (!line.read(single, 0, single.length) || !line.isMessage()) {
            throw new IllegalArgumentException(Ascii.quote(Ascii.text(bytes, from, subjectLength)) + " is no subject");
        }
        byte[] repaired = repair.ofHead(line, single);
        line.read(repaired, 0, repaired.length);
        return head(repaired, line.subjectStart(), line.subject().length(), line.end(), line.headerSize());
    }

    private Head head(byte[] bytes, int subjectAt, int subjectLength, int headersAt, int headersLength) {
        Headers headers = headersLength == 0
                ? null
                : new IncomingHeadersProcessor(Arrays.copyOfRange(bytes, headersAt, headersAt + headersLength))
                        .getHeaders();
        return new Head(subject(bytes, subjectAt, subjectLength), headers, headersLength);
    }

    private String subject(byte[] bytes, int from, int length) {
        if (utf8) {
            return new String(bytes, from, length, UTF_8);
        }
        // Without UTF-8 subjects, the client library widens each byte with its sign.
        char[] widened = new char[length];
        for (int i = 0; i < length; i++) {
            widened[i] = (char) bytes[from + i];
        }
        return new String(widened);
    }
}
