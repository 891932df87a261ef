package dev.natsbroker.test;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.assertj.core.api.Assertions;
import org.assertj.core.api.ListAssert;
import org.jspecify.annotations.Nullable;

/**
 * Base class for assertions about one kind of message. Each assertion evaluates the messages recorded at the time of the call, so an instance
 * can be reused.
 */
abstract class AbstractMessagesAssert<S extends AbstractMessagesAssert<S>> {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int SHOWN_MAX = 20;

    private final PublishedLog log;
    private final OutboxWatch outbox;
    private final Predicate<PublishedMessage> wanted;
    private final String what;

    /**
     * Creates the assertions.
     *
     * @param what describes the messages, e.g. "messages published to orders.>"
     */
    AbstractMessagesAssert(PublishedLog log, OutboxWatch outbox, Predicate<PublishedMessage> wanted, String what) {
        this.log = log;
        this.outbox = outbox;
        this.wanted = wanted;
        this.what = what;
    }

    abstract S self();

    /** Verifies that there are exactly {@code count} messages. */
    public S hasCount(int count) {
        return requireCount(messages(), count, "");
    }

    /** Verifies that there are no messages. */
    public S isEmpty() {
        return hasCount(0);
    }

    /** Waits up to ten seconds for exactly {@code count} messages; fails if there are fewer or more. */
    public S awaitCount(int count) {
        return awaitCount(count, TIMEOUT);
    }

    /** Waits up to {@code timeout} for exactly {@code count} messages; fails if there are fewer or more. */
    public S awaitCount(int count, Duration timeout) {
        return requireCount(await(count, timeout), count, " after " + timeout);
    }

    /** Waits up to ten seconds for at least {@code count} messages; fails if there are fewer. */
    public S awaitAtLeast(int count) {
        return awaitAtLeast(count, TIMEOUT);
    }

    /** Waits up to {@code timeout} for at least {@code count} messages; fails if there are fewer. */
    public S awaitAtLeast(int count, Duration timeout) {
        List<PublishedMessage> found = await(count, timeout);
        if (found.size() < count) {
            fail("at least " + count, found, " after " + timeout);
        }
        return self();
    }

    private S requireCount(List<PublishedMessage> found, int count, String when) {
        if (found.size() != count) {
            fail(String.valueOf(count), found, when);
        }
        return self();
    }

    private List<PublishedMessage> await(int count, Duration timeout) {
        try {
            return log.await(wanted, count, timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("Interrupted while waiting for " + count + " " + what, e);
        }
    }

    private void fail(String expected, List<PublishedMessage> found, String when) {
        String shown =
                found.stream().limit(SHOWN_MAX).map(message -> "\n  " + message).collect(Collectors.joining());
        String rest = found.size() > SHOWN_MAX ? "\n  and " + (found.size() - SHOWN_MAX) + " more" : "";
        throw new AssertionError("Expected " + expected + " " + what + ", but there are " + found.size() + when + " ("
                + log.size() + ")" + (found.isEmpty() ? "" : ":") + shown + rest + outbox.hints());
    }

    /** The payloads as strings, oldest message first. */
    public ListAssert<String> payloads() {
        return each("payloads", PublishedMessage::text);
    }

    /** The subjects, oldest message first. */
    public ListAssert<String> subjects() {
        return each("subjects", PublishedMessage::subject);
    }

    /** The first value of a header of each message, null where it is missing; oldest message first. */
    public ListAssert<@Nullable String> headers(String name) {
        return each("headers " + name, message -> message.header(name));
    }

    final <T extends @Nullable Object> ListAssert<T> each(String part, Function<PublishedMessage, T> function) {
        List<T> parts = messages().stream().map(function).collect(Collectors.toList());
        return Assertions.assertThat(parts).as("%s of the %s", part, what);
    }

    /** The messages so far, oldest first. Waits up to five seconds for committed rows of the application's outbox. */
    public List<PublishedMessage> messages() {
        outbox.awaitRelayed();
        return log.find(wanted);
    }
}
