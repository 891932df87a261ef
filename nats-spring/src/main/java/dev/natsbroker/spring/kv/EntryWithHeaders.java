package dev.natsbroker.spring.kv;

import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.MessageInfo;
import io.nats.client.impl.Headers;
import org.jspecify.annotations.Nullable;

/** The client library's entry drops the headers of its message. */
final class EntryWithHeaders extends KeyValueEntry {
    private final @Nullable Headers headers;

    EntryWithHeaders(MessageInfo message) {
        super(message);
        this.headers = message.getHeaders();
    }

    @Nullable
    String header(String name) {
        return headers == null ? null : headers.getFirst(name);
    }
}
