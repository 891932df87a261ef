package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.InterceptedMessage;
import dev.natsbroker.spring.support.SendInterceptors;
import io.nats.client.Message;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Keeps messages in memory. The committing thread sends them in the order of the calls, whatever their keys. Thread-safe. */
final class MemoryOutbox implements Outbox {
    private final MessagePort port;
    private final PublishFailureListener listener;

    MemoryOutbox(MessagePort port, PublishFailureListener listener) {
        this.port = new InterceptedOnce(port);
        this.listener = listener;
    }

    @Override
    public void add(String key, Message message) {
        port.check(message);
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            sendNow(message);
        } else if (TransactionSynchronizationManager.isSynchronizationActive()) {
            messagesOfTransaction().add(message);
        } else {
            // The transaction has ended, and Spring would only log the exception of an event listener.
            AfterCommit alone = new AfterCommit(port, listener);
            alone.add(message);
            alone.publish();
        }
    }

    private AfterCommit messagesOfTransaction() {
        if (TransactionSynchronizationManager.getResource(this) instanceof AfterCommit bound) {
            return bound;
        }
        AfterCommit messages = new AfterCommit(port, listener);
        TransactionSynchronizationManager.bindResource(this, messages);
        TransactionSynchronizationManager.registerSynchronization(new Binding(messages));
        TransactionSynchronizationManager.registerSynchronization(messages);
        return messages;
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

    /** A port may send through a template, which has the same interceptors as the publisher. */
    private record InterceptedOnce(MessagePort port) implements MessagePort {
        @Override
        public void send(Message message) throws Exception {
            if (message instanceof InterceptedMessage) {
                SendInterceptors.skipped().call(() -> {
                    port.send(message);
                    return message;
                });
            } else {
                port.send(message);
            }
        }

        @Override
        public void check(Message message) {
            port.check(message);
        }
    }

    /** Keeps a transaction's messages from the transactions that begin inside of it, and from those that its event listeners begin. */
    private final class Binding implements TransactionSynchronization {

        private final AfterCommit messages;

        Binding(AfterCommit messages) {
            this.messages = messages;
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void suspend() {
            TransactionSynchronizationManager.unbindResource(MemoryOutbox.this);
        }

        @Override
        public void resume() {
            TransactionSynchronizationManager.bindResource(MemoryOutbox.this, messages);
        }

        /** Before the listeners, because Spring suspends nothing for them. */
        @Override
        public void afterCompletion(int status) {
            TransactionSynchronizationManager.unbindResourceIfPossible(MemoryOutbox.this);
            if (status == STATUS_COMMITTED) {
                messages.publish();
            }
        }
    }
}
