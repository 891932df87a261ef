package dev.natsbroker.spring.support;

import java.util.AbstractList;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.messaging.MessageHeaders;

/**
 * The values of one header in a batch, with null for each message that lacks it. They belong to no single message, so they are not sent with
 * one that copies the headers of the batch. Immutable.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class BatchValues extends AbstractList<@Nullable Object> {
    private final List<MessageHeaders> messages;
    private final String name;

    /** Creates a view of the header {@code name}. */
    public BatchValues(List<MessageHeaders> messages, String name) {
        this.messages = messages;
        this.name = name;
    }

    @Override
    public @Nullable Object get(int index) {
        return messages.get(index).get(name);
    }

    @Override
    public int size() {
        return messages.size();
    }
}
