package dev.natsbroker.test;

/**
 * Assertions about the messages published to matching subjects; created by {@link NatsAssertions#published}.
 *
 * @since 0.1.0
 */
public final class PublishedMessagesAssert extends AbstractMessagesAssert<PublishedMessagesAssert> {
    PublishedMessagesAssert(PublishedLog log, OutboxWatch outbox, String pattern) {
        super(log, outbox, PublishedLog.matching(pattern), "messages published to " + pattern);
    }

    @Override
    PublishedMessagesAssert self() {
        return this;
    }
}
