package dev.natsbroker.spring.outbox.table;

import io.nats.client.Message;
import java.nio.ByteBuffer;
import java.util.Objects;

/** The values of a row that is yet to be inserted. Two keys with the same hash would merely share one order. */
@SuppressWarnings("ArrayRecordComponent") // only carries the array, never compared
public record NewRow(long keyHash, String key, String subject, String headers, byte[] payload) {

    public static NewRow of(String key, Message message) {
        return new NewRow(
                ByteBuffer.wrap(Columns.digest(key)).getLong(),
                Columns.label(key),
                message.getSubject(),
                Columns.text(Objects.requireNonNull(message.getHeaders())),
                message.getData());
    }

    public int bytes() {
        return headers.length() + payload.length;
    }
}
