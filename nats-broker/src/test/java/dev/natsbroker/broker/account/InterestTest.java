package dev.natsbroker.broker.account;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.HeapBudget;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InterestTest {
    private final Interest interest = new Interest(HeapBudget.ofProcess());
    private final List<String> changes = new ArrayList<>();
    private final InterestListener listener = (key, before, count) -> {
        byte @Nullable [] queue = key.queue();
        changes.add(text(key.subject()) + (queue == null ? "" : " " + text(queue)) + " " + count);
    };

    @Test
    void shouldEndWithExactCountsIfSubscriptionsChangeBetweenTheSteps() {
        // given
        Random random = new Random(1);
        List<Subscription> present = new ArrayList<>();
        Runnable subscribe = () -> {
            present.add(subscription("s" + random.nextInt(3000), random.nextBoolean() ? "q" : null));
            interest.add(present.getLast());
        };
        for (int i = 0; i < 5000; i++) {
            subscribe.run();
        }
        Map<InterestKey, Integer> stepped = new HashMap<>();

        // when
        BooleanSupplier steps = Objects.requireNonNull(interest.followInSteps(any -> true, (key, before, count) -> {
            assertThat(before).isEqualTo(stepped.getOrDefault(key, 0));
            stepped.compute(key, (same, old) -> count == 0 ? null : count);
        }));
        do {
            for (int i = 0; i < 300; i++) {
                interest.remove(present.remove(random.nextInt(present.size())));
                interest.withdraw(present.get(random.nextInt(present.size())));
                interest.weigh(present.get(random.nextInt(present.size())), 3);
                subscribe.run();
            }
        } while (steps.getAsBoolean());

        // then
        Map<InterestKey, Integer> atOnce = new HashMap<>();
        interest.followAlike(any -> true, (key, before, count) -> atOnce.put(key, count));
        assertThat(stepped).isEqualTo(atOnce);
    }

    @Test
    void shouldShowAFollowerEveryChangeWithItsCount() {
        // given
        interest.add(subscription("a", null));
        interest.add(subscription("a", null));
        interest.add(subscription("b.*", "q"));

        // when
        interest.follow(subscription -> true, listener);

        // then
        assertThat(changes).containsExactlyInAnyOrder("a 2", "b.* q 1");
        changes.clear();

        // when
        Subscription third = subscription("a", null);
        interest.add(third);
        interest.add(subscription("a", "q"));
        interest.remove(third);
        interest.remove(third);

        // then
        assertThat(changes).containsExactly("a 3", "a q 1", "a 2");
    }

    @Test
    void shouldCountTheMembersThatASubscriptionStandsFor() {
        // given
        interest.follow(subscription -> true, listener);
        Subscription remote = subscription("a", "q");

        // when
        interest.add(remote);
        interest.weigh(remote, 4);
        interest.add(subscription("a", "q"));
        interest.remove(remote);

        // then
        assertThat(changes).containsExactly("a q 1", "a q 4", "a q 5", "a q 1");
    }

    @Test
    void shouldLeaveOutWhatDoesNotCount() {
        // given
        Subscription other = subscription("other", null);
        interest.add(other);

        // when
        interest.follow(subscription -> !text(subscription.subject()).equals("other"), listener);
        interest.add(subscription("a", null));
        interest.remove(other);
        interest.unfollow(listener);
        interest.add(subscription("b", null));

        // then
        assertThat(changes).containsExactly("a 1");
    }

    @Test
    void shouldEndWithTheTrueCountsWhileOthersSubscribe() throws Exception {
        // given
        Map<String, Integer> counts = new ConcurrentHashMap<>();
        Map<String, Integer> expected = new HashMap<>();
        CountDownLatch begun = new CountDownLatch(1);
        Thread changer = new Thread(() -> {
            Random random = new Random(11);
            List<Subscription> present = new ArrayList<>();
            for (int i = 0; i < 20_000; i++) {
                if (present.isEmpty() || random.nextInt(5) > 1) {
                    Subscription added = subscription("s" + random.nextInt(50), null);
                    present.add(added);
                    interest.add(added);
                } else {
                    interest.remove(present.remove(random.nextInt(present.size())));
                }
                if (i == 1000) {
                    begun.countDown();
                }
            }
            present.forEach(subscription -> expected.merge(text(subscription.subject()), 1, Integer::sum));
        });

        // when
        changer.start();
        begun.await();
        interest.follow(subscription -> true, (key, before, count) -> counts.put(text(key.subject()), count));
        changer.join();

        // then
        counts.values().removeIf(count -> count == 0);
        assertThat(counts).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.b", "a.*"})
    void shouldKeepOneCopyOfASubjectAndAQueueName(String subject) {
        // given
        Subscription first = subscription(subject, "q");
        Subscription second = subscription(subject, "q");

        // when
        interest.add(first);
        interest.add(second);

        // then
        assertThat(second.subject()).isSameAs(first.subject());
        assertThat(second.queue()).isSameAs(first.queue());
    }

    private static Subscription subscription(String subject, @Nullable String queue) {
        MessageSink nobody = new MessageSink() {
            @Override
            public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
                return false;
            }
        };
        return new Subscription(nobody, bytes(subject), queue == null ? null : bytes(queue), bytes("1"));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
