package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.ProducerKey;
import dev.natsbroker.broker.jetstream.store.ProducerTable;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.Stamp;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Timers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives keys to the producers of a stream, checks their tags, and ends what the stream no longer promises. A key is derived from the stream's
 * secret and the producer's reply subject, so a tag is checked without any state. Owned by the lane.
 */
final class ProducerKeys {
    private static final long TAG_MASK = (1L << 48) - 1;
    private static final int SUBJECTS_BYTES_MAX = 4 << 10;
    private static final long IDLE_NANOS = TimeUnit.DAYS.toNanos(1);
    private static final long EXPIRY_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);

    private static final byte[] NOTHING = {};

    private final StreamContext context;
    private final ProducerTable table;
    private final SipHash hash = new SipHash();
    private final ProducerKey key = new ProducerKey();

    /** The producer that {@link #key} belongs to; the next message is probably its own too. */
    private byte[] text = NOTHING;

    private int textLength;
    private Timers.@Nullable Timer timer;

    ProducerKeys(StreamContext context) {
        this.context = context;
        this.table = context.store().producers();
    }

    /** The key of the message's producer, valid until the next call; null if the stamp is not for this stream. */
    @Nullable
    ProducerKey keyOf(Stamp stamp, IncomingMessage message) {
        if (!table.hasSecret() && stamp.isOpen() && admitsProducers()) {
            createSecret();
        }
        if (!table.hasSecret()) {
            return null;
        }
        derive(message);
        return stamp.isOpen() || isSigned(stamp) ? key : null;
    }

    private boolean isSigned(Stamp stamp) {
        return (hash.of(key.low(), key.high(), stamp.number(), stamp.details()) & TAG_MASK) == stamp.tag();
    }

    private void createSecret() {
        byte[] secret = new byte[ProducerTable.SECRET_BYTES];
        context.host().secrets().nextBytes(secret);
        textLength = 0;
        table.reset(secret);
        start();
    }

    /** Whether an unknown producer may become known. A known one stays so, because only the table tells whether it repeats a message. */
    boolean admitsProducers() {
        StreamConfig config = context.config();
        int subjectsBytes = config.subjects().stream()
                .mapToInt(subject -> subject.getBytes(StandardCharsets.UTF_8).length)
                .sum();
        return !config.noAck() && subjectsBytes > 0 && subjectsBytes <= SUBJECTS_BYTES_MAX;
    }

    private void derive(IncomingMessage message) {
        byte[] reply = message.reply();
        int from = message.replyOffset() + message.gatewayPrefixLength();
        int length = Math.max(0, message.replyOffset() + message.replyLength() - Stamp.AFTER_NAME - from);
        if (textLength > 0 && Arrays.equals(reply, from, from + length, text, 0, textLength)) {
            return;
        }
        if (text.length < length) {
            text = new byte[2 * length];
        }
        System.arraycopy(reply, from, text, 0, length);
        textLength = length;
        byte[] secret = table.secret();
        key.set(hash.of(secret, 0, text, 0, length), hash.of(secret, ProducerKey.BYTES, text, 0, length));
    }

    /** The field by which an acknowledgement gives a producer its key. */
    String fieldOf(ProducerKey given) {
        HexFormat hex = HexFormat.of();
        return ",\"producer\":{\"key\":\"" + hex.toHexDigits(Long.reverseBytes(given.low()))
                + hex.toHexDigits(Long.reverseBytes(given.high())) + "\",\"subjects\":"
                + GoJson.compactText(context.config().subjects()) + '}';
    }

    /** Called when the stream starts. */
    void start() {
        stop();
        table.resume();
        review();
    }

    private void review() {
        if (!table.hasSecret() || context.store().hasFailed()) {
            return;
        }
        table.expire(context.services().clock().nanoTime(), IDLE_NANOS);
        timer = context.services().lane().timers().after(EXPIRY_INTERVAL_NANOS, this::review);
    }

    /** Cancels the timer. */
    void stop() {
        context.services().lane().timers().cancel(timer);
        timer = null;
    }
}
