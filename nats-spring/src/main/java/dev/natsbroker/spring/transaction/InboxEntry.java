package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.core.CallPublishes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * What one call of a listener writes to its inbox, and how far the last attempt has come. Used by one thread at a time.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class InboxEntry {
    private final Inbox inbox;
    private final String consumer;
    private final List<MessageId> messageIds;
    private final BiConsumer<Inbox.Transaction, Object> results;
    private final Predicate<Throwable> namesFailedMessages;
    private final List<Integer> repeats = new ArrayList<>();
    private boolean isUnavailable;
    private Finisher finisher = returned -> returned;

    /** @param origin see {@link InboxOrigins}; empty if the id is unique without it */
    public record MessageId(String id, List<String> origin) {}

    /** Runs in the transaction when the method has returned, and prevents the commit if it throws. */
    @FunctionalInterface
    public interface Finisher {
        /** Returns the method's result, after waiting for it if {@code returned} is asynchronous. */
        @Nullable
        Object finish(@Nullable Object returned) throws Exception;
    }

    /**
     * Creates the entry of a message or a batch.
     *
     * @param results writes what the method has returned
     * @param namesFailedMessages whether an exception asks for another attempt at messages of a batch
     */
    public InboxEntry(
            Inbox inbox,
            String consumer,
            List<MessageId> messageIds,
            BiConsumer<Inbox.Transaction, Object> results,
            Predicate<Throwable> namesFailedMessages) {
        this.inbox = inbox;
        this.consumer = consumer;
        this.messageIds = messageIds;
        this.results = results;
        this.namesFailedMessages = namesFailedMessages;
    }

    /** The indexes of the messages that were recorded before. If there is one, the method was not called, and nothing was recorded. */
    public List<Integer> repeats() {
        return repeats;
    }

    /** Whether the transaction could not begin, or the messages could not be recorded. */
    public boolean isUnavailable() {
        return isUnavailable;
    }

    /** Sets what runs between the method and the commit. */
    public void setFinisher(Finisher finisher) {
        this.finisher = finisher;
    }

    Inbox inbox() {
        return inbox;
    }

    /** Whether a commit after {@code failure} would record messages that are still to be handled. */
    boolean isLeftIncompleteBy(Throwable failure) {
        return messageIds.size() > 1 || namesFailedMessages.test(failure);
    }

    /** Called before each transaction. */
    void begin() {
        repeats.clear();
        isUnavailable = true;
    }

    /** @throws Repeat if a message was recorded before */
    void record(Inbox.Transaction transaction) {
        for (int i = 0; i < messageIds.size(); i++) {
            MessageId message = messageIds.get(i);
            if (!transaction.record(consumer, message.id, message.origin)) {
                repeats.add(i);
            }
        }
        isUnavailable = false;
        if (!repeats.isEmpty()) {
            throw new Repeat();
        }
    }

    /** Writes and returns the method's result. */
    @Nullable
    Object complete(Inbox.Transaction transaction, @Nullable Object returned) throws Exception {
        Object result = finisher.finish(returned);
        CallPublishes.awaitThoseOfThisThread(); // after the commit, the inbox would skip the retry
        if (result != null) {
            results.accept(transaction, result);
        }
        return result;
    }

    /** Ends a transaction before the method is called. */
    static final class Repeat extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Repeat() {
            super("The inbox has recorded the message before, so the listener is not called", null, false, false);
        }
    }
}
