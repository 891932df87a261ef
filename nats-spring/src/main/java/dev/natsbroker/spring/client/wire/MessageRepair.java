package dev.natsbroker.spring.client.wire;

import io.nats.client.Options;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rewrites the beginning of a message that the client library cannot read, and logs what has changed. Used by one thread at a time. */
final class MessageRepair {
    private static final Logger log = LoggerFactory.getLogger(MessageRepair.class);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);
    private static final int LOGGED_CHANGES_MAX = 5;

    private final String connection;
    private final int maxControlLine;
    private final LongSupplier nanoClock;
    private final Set<String> changes = new LinkedHashSet<>();
    private long nextLog;
    private long unlogged;

    MessageRepair(String connection, int maxControlLine, LongSupplier nanoClock) {
        this.connection = connection;
        this.maxControlLine = maxControlLine;
        this.nanoClock = nanoClock;
        this.nextLog = nanoClock.getAsLong();
    }

    static MessageRepair of(Options options) {
        String name = ConnectionName.in(options);
        return new MessageRepair(name, options.getMaxControlLine(), System::nanoTime);
    }

    int maxControlLine() {
        return maxControlLine;
    }

    /** Notes a change of the message that is being repaired. */
    void note(String change) {
        if (changes.size() < LOGGED_CHANGES_MAX) {
            changes.add(change);
        }
    }

    /** Returns a readable control line and header block in place of those in {@code bytes}. */
    byte[] ofHead(ControlLine line, byte[] bytes) {
        if (!line.hasHeaders()) {
            return rewrite(line, Integer.toString(line.payloadSize()), new byte[0]);
        }
        int from = line.end();
        byte[] block = HeaderBlocks.repair(bytes, from, from + line.headerSize(), line.isPublished(), this::note);
        return rewrite(line, block.length + " " + (block.length + line.payloadSize()), block);
    }

    /** Returns a control line and this payload, for a message without headers. */
    byte[] ofPayload(ControlLine line, byte[] payload) {
        return rewrite(line, Integer.toString(payload.length), payload);
    }

    private byte[] rewrite(ControlLine line, String sizes, byte[] content) {
        ByteArrayOutputStream rewritten = new ByteArrayOutputStream();
        rewritten.writeBytes(Ascii.bytes((line.hasHeaders() ? "HMSG " : "MSG ") + fields(line, sizes) + "\r\n"));
        rewritten.writeBytes(content);
        report(line.subject());
        return rewritten.toByteArray();
    }

    private String fields(ControlLine line, String sizes) {
        String subject = withoutSeparators(line.subject());
        if (!subject.equals(line.subject())) {
            note("its subject was percent-encoded");
        }
        String reply = line.reply();
        String withoutReply = " " + line.sid() + " " + sizes;
        String rest = reply.isEmpty() ? withoutReply : " " + line.sid() + " " + reply + " " + sizes;
        boolean isReplyTooLong =
                subject.length() + rest.length() > maxControlLine && rest.length() > maxControlLine / 2;
        if (!reply.isEmpty() && (isReplyTooLong || !reply.equals(withoutSeparators(reply)))) {
            note("its reply subject was dropped, because no reply can be sent to it");
            rest = withoutReply;
        }
        int room = Math.max(1, maxControlLine - rest.length());
        if (subject.length() > room) {
            note("its subject was cut to " + room + " bytes; raise nats.options.max.control.line");
            subject = subject.substring(0, room - 1) + "~";
        }
        return subject + rest;
    }

    private static String withoutSeparators(String subject) {
        return Ascii.percentEncode(subject, c -> c != '\r' && c != '\t');
    }

    private void report(String subject) {
        if (Stamp.in(subject) != null) {
            changes.clear(); // a stream's refusal with a status, which the producer reports
        }
        if (changes.isEmpty()) {
            return;
        }
        long now = nanoClock.getAsLong();
        if (now - nextLog < 0) {
            unlogged++;
        } else {
            log.warn(
                    "NATS connection '{}': the client library cannot read a message on {} as it was published: {}{}",
                    connection,
                    Ascii.quote(subject),
                    String.join("; ", changes),
                    unlogged == 0 ? "" : " (" + unlogged + " more were changed since the last warning)");
            nextLog = now + LOG_INTERVAL.toNanos();
            unlogged = 0;
        }
        changes.clear();
    }
}
