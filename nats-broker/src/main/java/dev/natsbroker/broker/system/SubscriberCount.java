package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Counts the clients' subscriptions that a message would reach.
 *
 * @param account the name of the account that they belong to
 * @param subject may have wildcards: then the subscriptions that it covers count
 * @param queue only members of this queue group count; null for all subscriptions
 */
record SubscriberCount(String account, byte[] subject, byte @Nullable [] queue) {
    /** Reads {@code subject [queue]}, the format of client requests. */
    static SubscriberCount ofText(String account, byte[] body) {
        String[] words = new String(body, StandardCharsets.UTF_8).strip().split("\\s+", -1);
        return new SubscriberCount(account, bytes(words[0]), words.length == 1 ? null : bytes(words[1]));
    }

    /** Reads what {@link #json} writes; null if it is something else. */
    static @Nullable SubscriberCount ofJson(byte[] body) {
        Question question = GoJson.pick(body, Question.class);
        return question.acc.isEmpty()
                ? null
                : new SubscriberCount(
                        question.acc, bytes(question.subject), question.queue.length == 0 ? null : question.queue);
    }

    private record Question(
            String acc, String subject, @OmitEmpty byte[] queue) {}

    private static byte[] bytes(String word) {
        return word.getBytes(StandardCharsets.UTF_8);
    }

    /** The request in the format that servers exchange. */
    byte[] json() {
        return GoJson.compact(new Question(
                account, new String(subject, StandardCharsets.UTF_8), Objects.requireNonNullElse(queue, new byte[0])));
    }

    /** The number on this server; empty if the account has no clients here. */
    OptionalInt in(Accounts accounts) {
        Account found = accounts.find(account);
        if (found == null || found.connections() == 0) {
            return OptionalInt.empty();
        }
        AtomicInteger count = new AtomicInteger();
        if (Subjects.isValid(subject, 0, subject.length)) {
            found.interest().forEach(subscription -> {
                if (isCounted(subscription)) {
                    count.incrementAndGet();
                }
            });
        }
        return OptionalInt.of(count.get());
    }

    private boolean isCounted(Subscription subscription) {
        return subscription.isOfReceiver()
                && !subscription.sink().isInternal()
                && (queue == null || Arrays.equals(queue, subscription.queue()))
                && (Subjects.isLiteral(subject, 0, subject.length)
                        ? Subjects.matches(subscription.subject(), subject)
                        : Subjects.covers(subject, subscription.subject()));
    }
}
