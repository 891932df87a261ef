package dev.natsbroker.broker.message;

import java.nio.charset.StandardCharsets;

/** Copies messages without the headers of a {@link HeaderGuard}, and with the server's own line in their place. Immutable. */
public final class HeaderEdit {
    private final HeaderGuard guard;
    private final byte[] lastLines;

    private HeaderEdit(HeaderGuard guard, String lastLines) {
        this.guard = guard;
        this.lastLines = lastLines.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * An edit that sets one header.
     *
     * @param name without the colon
     */
    public static HeaderEdit setting(String name, String value) {
        return removing(HeaderGuard.of(name)).andAdding(name, value);
    }

    /** An edit that only removes headers. */
    public static HeaderEdit removing(HeaderGuard guard) {
        return new HeaderEdit(guard, "\r\n");
    }

    /** Returns an edit that also adds this header, which the guard must cover. */
    public HeaderEdit andAdding(String name, String value) {
        return new HeaderEdit(guard, HeaderLines.line(name, value) + "\r\n");
    }

    /** Returns an edited copy of {@code message} if it has a guarded header; otherwise the message itself, without allocating. */
    public Message applyIfClaimed(Message message) {
        return guard.isClaimedIn(message.buffer(), message.bodyOffset(), message.headersLength())
                ? copy(message, new OutboundMessage())
                : message;
    }

    /** Copies {@code message} into {@code target}, edited. Allocates nothing. */
    public Message copy(Message message, OutboundMessage target) {
        return copyBody(message, target.addressedLike(message));
    }

    /** Like {@link #copy}, for a {@code target} whose subjects are already set. */
    public Message copyBody(Message message, OutboundMessage target) {
        byte[] bytes = message.buffer();
        int offset = message.bodyOffset();
        int headers = message.headersLength();
        int payload = message.bodyLength() - headers;
        target.openBody(guard.linesLength(bytes, offset, headers) + lastLines.length, payload)
                .putLines(guard, bytes, offset, headers)
                .put(lastLines)
                .put(bytes, offset + headers, payload)
                .close();
        target.view().origin(message.origin());
        target.view().indirect(message.isIndirect());
        return target.view();
    }
}
