package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.OneLineLogger;
import io.nats.client.Message;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.springframework.transaction.support.TransactionSynchronization;

/** The messages of one transaction. Owned by the transaction's thread. */
final class AfterCommit implements TransactionSynchronization {
    private static final Logger log = OneLineLogger.of(AfterCommit.class);

    private final MessagePort port;
    private final PublishFailureListener listener;
    private final List<Message> messages = new ArrayList<>();

    /** How many messages there were when a savepoint was set. */
    private final Map<Object, Integer> savepoints = new IdentityHashMap<>();

    private int published;

    AfterCommit(MessagePort port, PublishFailureListener listener) {
        this.port = port;
        this.listener = listener;
    }

    void add(Message message) {
        messages.add(message);
    }

    @Override
    public void savepoint(Object savepoint) {
        savepoints.put(savepoint, messages.size());
    }

    /** A savepoint that is not known was set before the first message, which registered this synchronization. */
    @Override
    public void savepointRollback(Object savepoint) {
        int kept = Math.min(savepoints.getOrDefault(savepoint, 0), messages.size());
        messages.subList(kept, messages.size()).clear();
    }

    /** Messages that other synchronizations publish after the commit are appended to the list and sent too. */
    @Override
    public void afterCommit() {
        publish();
    }

    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_UNKNOWN && published < messages.size()) {
            log.warn(
                    "{} messages, the first to '{}', are not published: whether their transaction is committed is not known",
                    messages.size() - published,
                    messages.get(published).getSubject());
        }
    }

    void publish() {
        while (published < messages.size()) {
            Message message = messages.get(published);
            try {
                port.send(message);
                published++;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                failed(e);
                return;
            } catch (Exception e) {
                failed(e);
                return;
            }
        }
    }

    private void failed(Exception cause) {
        List<Message> unpublished = List.copyOf(messages.subList(published, messages.size()));
        published = messages.size();
        log.error(
                "The transaction is committed, but {} of its {} messages are not published, the first of them to '{}'",
                unpublished.size(),
                messages.size(),
                unpublished.get(0).getSubject(),
                cause);
        try {
            listener.notPublished(unpublished, cause);
        } catch (RuntimeException e) {
            log.error("The listener for messages that are not published failed", e);
        }
    }
}
