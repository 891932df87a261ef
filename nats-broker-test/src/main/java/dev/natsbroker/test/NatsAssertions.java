package dev.natsbroker.test;

import java.time.Duration;

/**
 * Assertions about the activity in this test's account, as recorded by the broker since the test class or context started.
 *
 * <pre>{@code
 * nats.published("orders.>").awaitCount(2).payloads().containsExactly("one", "two");
 * nats.deadLettered("dead.orders").awaitCount(1).causes().containsExactly(IllegalStateException.class.getName());
 * nats.awaitIdle();
 * }</pre>
 *
 * <p>Thread-safe.
 *
 * @since 0.1.0
 */
public final class NatsAssertions {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final PublishedLog log;
    private final IdleCheck idle;
    private final WatchedAccounts accounts;

    NatsAssertions(TestBroker broker, String account, PublishedLog log, WatchedAccounts accounts) {
        this.log = log;
        this.idle = new IdleCheck(broker, account, log, accounts.outbox());
        this.accounts = accounts;
    }

    /**
     * Returns assertions for another account. Configured accounts are recorded from the start, operator mode accounts from the first call.
     *
     * @param name its name; in operator mode its public key
     * @throws IllegalArgumentException if there is no such account
     */
    public NatsAssertions inAccount(String name) {
        return accounts.watch(name).assertions();
    }

    /**
     * Returns assertions about the messages that clients published to subjects matching {@code pattern}, among the last 10,000 messages of the
     * account. A pattern that begins with a wildcard excludes inboxes and subjects that begin with {@code $}; {@code $JS.>} is never recorded.
     *
     * @throws IllegalArgumentException if {@code pattern} is not a valid subject
     */
    public PublishedMessagesAssert published(String pattern) {
        return new PublishedMessagesAssert(log, accounts.outbox(), pattern);
    }

    /**
     * Returns assertions about those {@link #published} messages that have dead letter headers, including the broker's own.
     *
     * @param pattern the dead letter subject, which may have wildcards
     * @throws IllegalArgumentException if {@code pattern} is not a valid subject
     */
    public DeadLettersAssert deadLettered(String pattern) {
        return new DeadLettersAssert(log, accounts.outbox(), pattern);
    }

    /** Discards the messages recorded so far; useful for tests that share a broker or a context. */
    public void forgetPublished() {
        log.clear();
    }

    /**
     * Waits up to ten seconds until the account is idle: every consumer's messages are delivered and acknowledged, no bytes are pending
     * for any client, and no row waits in the application's outbox. Fails with a description of the pending work.
     */
    public void awaitIdle() {
        awaitIdle(TIMEOUT);
    }

    /** Like {@link #awaitIdle()}, waiting up to {@code timeout}. */
    public void awaitIdle(Duration timeout) {
        idle.await(timeout);
    }
}
