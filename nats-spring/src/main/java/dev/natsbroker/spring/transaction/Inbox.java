package dev.natsbroker.spring.transaction;

import io.nats.client.Message;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which messages a listener has handled, in the same transaction as the listener's own changes, so that each message takes effect
 * once. Thread-safe.
 *
 * @since 0.4.0
 */
public interface Inbox {
    /**
     * Runs {@code work} in a new transaction, which the application's transactional code joins. The transaction commits if the work returns,
     * and rolls back if it throws anything.
     *
     * @throws Exception what the work has thrown, or why the transaction could not begin or commit
     */
    void inTransaction(Work work) throws Exception;

    /**
     * Returns null if this inbox can only record in transactions that it begins.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default @Nullable JoiningInbox joining() {
        return null;
    }

    /** The handling of one message or batch. */
    @FunctionalInterface
    interface Work {
        /** Does the work; {@code transaction} is valid on this thread until the method returns. */
        void run(Transaction transaction) throws Exception;
    }

    /** What commits together with the listener's changes. */
    interface Transaction {
        /**
         * Records a message. If an open transaction has recorded it too, waits for the outcome of that one.
         *
         * @param consumer names the stream and its consumer; of any length
         * @param messageId identifies the message for that consumer; of any length
         * @return false if the message has been recorded before
         */
        boolean record(String consumer, String messageId);

        /**
         * Records a message whose id an equally named stream of another account or domain may use too. Override this to tell those apart: the
         * message has been recorded before only if a record with its consumer and id shares a fingerprint with it, or if either has none.
         *
         * @param origin a few short fingerprints of where the message comes from
         * @since 0.6.0
         */
        default boolean record(String consumer, String messageId, List<String> origin) {
            return record(consumer, messageId);
        }

        /** Writes a result to the outbox, which publishes the messages of one key in order. */
        void publish(String key, Message result);
    }
}
