package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.NatsException;
import io.nats.client.Message;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Keeps messages in memory. The committing thread sends them in the order of the calls, whatever their keys. Thread-safe. */
final class MemoryOutbox implements Outbox {
    private final MessagePort port;
    private final PublishFailureListener listener;

    MemoryOutbox(MessagePort port, PublishFailureListener listener) {
        this.port = port;
        this.listener = listener;
    }

    @Override
    public void add(String key, Message message) {
        port.check(message);
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                || !TransactionSynchronizationManager.isActualTransactionActive()) {
            sendNow(message);
            return;
        }
        AfterCommit messages = (AfterCommit) TransactionSynchronizationManager.getResource(this);
        if (messages == null) {
            messages = new AfterCommit(this, port, listener);
            TransactionSynchronizationManager.bindResource(this, messages);
            TransactionSynchronizationManager.registerSynchronization(messages);
        }
        messages.add(message);
    }

    private void sendNow(Message message) {
        try {
            port.send(message);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsException("Interrupted while publishing to '" + message.getSubject() + "'", e);
        } catch (NatsException e) {
            throw e;
        } catch (Exception e) {
            throw new NatsException("Cannot publish to '" + message.getSubject() + "': " + e.getMessage(), e);
        }
    }
}
