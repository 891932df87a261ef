package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.Arguments;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;

/**
 * The protocol trace, enabled with {@code -V}: {@code <<- [SUB foo 1]} for inbound operations, {@code ->> [MSG foo 1 2]} for outbound ones,
 * {@code <-> [DELSUB 1]} for a removed subscription. Secrets are redacted. Costs one check per operation while it is disabled.
 */
final class ProtocolTrace {
    private static final String IN = "<<- ";
    private static final String OUT = "->> ";
    private static final int LINE_END = 2;
    /** The length of a header block's terminator: the last line's CRLF and an empty line. */
    private static final int HEADERS_END = 4;

    private final ClientConnection connection;
    private final Clients clients;
    private boolean on;

    ProtocolTrace(ClientConnection connection, Clients clients) {
        this.connection = connection;
        this.clients = clients;
        this.on = clients.settings().trace();
    }

    void settingsChanged() {
        on = clients.settings().trace();
    }

    boolean isOn() {
        return on;
    }

    void in(String operation) {
        if (on) {
            write(IN + "[" + operation + "]");
        }
    }

    void connect(byte[] bytes, int offset, int length) {
        if (on) {
            write(IN + "[CONNECT " + Secrets.redact(text(bytes, offset, length)) + "]");
        }
    }

    /** Traces an inbound operation with its arguments as the client sent them. */
    void in(String operation, Arguments arguments) {
        if (on) {
            int start = arguments.start(0);
            int last = arguments.count() - 1;
            int end = arguments.start(last) + arguments.length(last);
            write(IN + "[" + operation + " " + text(arguments.buffer(), start, end - start) + "]");
        }
    }

    void out(String operation) {
        if (on) {
            write(OUT + "[" + operation + "]");
        }
    }

    /** Traces an outbound {@code -ERR} line, without its quotes and line terminator. */
    void outError(byte[] line) {
        if (on) {
            int start = "-ERR '".length();
            out("-ERR " + text(line, start, line.length - start - "'\r\n".length()));
        }
    }

    void subscriptionEnded(Subscription subscription) {
        if (on) {
            write("<-> [DELSUB " + text(subscription.sid()) + "]");
        }
    }

    /** Traces the PUB or HPUB line as the client sent it; the message immediately follows the line in the buffer. */
    void published(Message message) {
        if (on) {
            int start = message.subjectOffset();
            String verb = isHeaderVerb(message.buffer(), start) ? "HPUB " : "PUB ";
            String line = text(message.buffer(), start, message.bodyOffset() - start);
            write(IN + "[" + verb + withoutLineEnd(line) + "]");
        }
    }

    /** A message with an empty header block looks like one without headers, so the verb before its subject is inspected. */
    private static boolean isHeaderVerb(byte[] bytes, int subjectOffset) {
        int i = subjectOffset - 1;
        while (i > 0 && (bytes[i] == ' ' || bytes[i] == '\t')) {
            i--;
        }
        return i >= 3 && (bytes[i - 3] | 0x20) == 'h';
    }

    private static String withoutLineEnd(String line) {
        int end = line.endsWith("\r\n") ? line.length() - 2 : line.length() - 1;
        return line.substring(0, end);
    }

    /** Traces a subject mapping from the subject at {@code offset} to the new subject, which is empty if the message is dropped. */
    void mapped(Message message, int offset, int length) {
        if (on) {
            String from = text(message.buffer(), offset, length);
            String to = text(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
            write(IN + "[MAPPING " + from + " -> " + to + "]");
        }
    }

    /** Traces the headers and payload of a published message. */
    void publishedBody(Message message) {
        if (on) {
            body(IN, message, true);
        }
    }

    /** Traces a message that is delivered to this client. Called on publishers' threads. */
    void delivered(Message message, Subscription subscription, boolean withHeaders) {
        if (!on) {
            return;
        }
        String verb = withHeaders && message.headersLength() > 0 ? "HMSG " : "MSG ";
        String subject = text(message.shownBuffer(), message.shownOffset(), message.shownLength());
        String rest = withHeaders || message.headersLength() == 0 ? restOfLine(message) : restWithoutHeaders(message);
        write(OUT + "[" + verb + subject + " " + text(subscription.sid()) + " " + rest + "]");
        body(OUT, message, withHeaders);
    }

    /** The reply subject and sizes that precede the body in the message's tail. */
    private static String restOfLine(Message message) {
        int length = message.tailLength() - LINE_END - message.bodyLength() - LINE_END;
        return text(message.tailBuffer(), message.tailOffset(), length);
    }

    private static String restWithoutHeaders(Message message) {
        String size = Integer.toString(message.bodyLength() - message.headersLength());
        return message.hasReply()
                ? text(message.buffer(), message.replyOffset(), message.replyLength()) + " " + size
                : size;
    }

    private void body(String direction, Message message, boolean withHeaders) {
        ClientSettings settings = clients.settings();
        int skipped = withHeaders ? 0 : message.headersLength();
        int length = message.bodyLength() - skipped;
        if (settings.traceHeaders()) {
            length = withHeaders ? message.headersLength() - HEADERS_END : 0;
        }
        // What replicas exchange includes the secrets of streams.
        if (length <= 0 || ReservedSubjects.isOfReplicas(message)) {
            return;
        }
        int max = settings.maxTracedBytes();
        boolean cut = max > 0 && length > max;
        String quoted = Subjects.quote(message.buffer(), message.bodyOffset() + skipped, cut ? max : length);
        String shown = cut ? quoted.substring(0, quoted.length() - 1) + "...\"" : quoted;
        write(direction + "MSG_PAYLOAD: [" + shown + "]");
    }

    private static String text(byte[] bytes) {
        return text(bytes, 0, bytes.length);
    }

    private static String text(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, StandardCharsets.UTF_8);
    }

    private void write(String text) {
        clients.log().trace(connection.label() + Secrets.redactTraffic(text));
    }
}
