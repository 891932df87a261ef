package dev.natsbroker.broker.routing;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The reply subjects of measured requests, {@code _R_.<account>.<request>.<server>.T}. They request the responder's server to send its
 * measurement to {@code $SYS.LATENCY.M2.<server>}.
 */
final class MeasuredReplies {
    static final String REPORTS = "$SYS.LATENCY.M2.";

    /** The length of a server's short name. */
    static final int NAME_LENGTH = 8;

    static final int SUFFIX_LENGTH = 1 + NAME_LENGTH + 2;
    static final int LENGTH = ServiceResponses.SUBJECT_LENGTH + SUFFIX_LENGTH;

    private static final Pattern FORM = Pattern.compile("_R_\\.\\w{6}\\.\\w{6}\\.\\w{8}\\.T");

    private MeasuredReplies() {}

    /** The suffix of the reply subjects of the server with this short name. */
    static String suffix(String server) {
        return '.' + server + ".T";
    }

    /** Returns the subject as a string if it is such a reply subject; otherwise returns null without allocating. */
    static @Nullable String read(byte[] bytes, int offset, int length) {
        if (length != LENGTH || bytes[offset + length - 1] != 'T' || bytes[offset + 1] != 'R') {
            return null;
        }
        String subject = new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
        return FORM.matcher(subject).matches() ? subject : null;
    }

    /** The subject on which the server of {@code reply} expects the report. */
    static String reportsOf(String reply) {
        int from = ServiceResponses.SUBJECT_LENGTH + 1;
        return REPORTS + reply.substring(from, from + NAME_LENGTH);
    }
}
