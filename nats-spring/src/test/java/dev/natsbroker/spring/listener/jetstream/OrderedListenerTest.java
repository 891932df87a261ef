package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An ordered listener goes on after its last message, whatever becomes of its consumer. */
class OrderedListenerTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private final List<String> seen = new CopyOnWriteArrayList<>();

    private JetStreamListenerContainer start(DeliverPolicy policy) {
        return fixture.start(
                ConsumerSettings.builder(fixture.stream(), null)
                        .mode(DeliveryMode.ORDERED)
                        .deliverPolicy(policy),
                fixture.settings(),
                (message, ack) -> seen.add(JetStreamFixture.text(message)));
    }

    private String consumer() throws Exception {
        return fixture.management().getConsumerNames(fixture.stream()).get(0);
    }

    private void limitConsumers(int limit) throws Exception {
        fixture.management()
                .updateStream(StreamConfiguration.builder(fixture.streamConfiguration())
                        .maxConsumers(limit)
                        .build());
    }

    @Test
    void shouldTryAgainWhenItsNextConsumerIsRefused() throws Exception {
        fixture.createStream().publish("a", "tea");
        JetStreamListenerContainer listener = start(DeliverPolicy.All);
        await().until(() -> seen.contains("tea"));
        String own = consumer();
        fixture.management()
                .createConsumer(
                        fixture.stream(),
                        ConsumerConfiguration.builder().durable("other").build());
        limitConsumers(1);

        fixture.management().deleteConsumer(fixture.stream(), own);
        fixture.publish("a", "coffee");
        await().until(() -> listener.getJetStreamState().lastFailure() != null);
        fixture.management().deleteConsumer(fixture.stream(), "other");

        await().untilAsserted(() -> assertThat(seen).containsExactly("tea", "coffee"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void shouldMissNoNewMessageBetweenTwoConsumers(int before) throws Exception {
        fixture.createStream().publishNumbers(before);
        JetStreamListenerContainer listener = start(DeliverPolicy.New);

        listener.pause();
        fixture.publish("a", "new");
        listener.resume();

        await().untilAsserted(() -> assertThat(seen).containsExactly("new"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void shouldNoticeAMessageThatHasNotArrived(boolean isFollowed) throws Exception {
        fixture.createStream();
        CountDownLatch taken = new CountDownLatch(1);
        fixture.start(
                ConsumerSettings.builder(fixture.stream(), null).mode(DeliveryMode.ORDERED),
                fixture.settings().prefetch(1),
                (message, ack) -> {
                    seen.add(JetStreamFixture.text(message));
                    JetStreamFixture.awaitLatch(taken);
                });
        fixture.publishNumbers(isFollowed ? 3 : 2);
        await().until(() -> seen.contains("0"));

        fixture.connection().request("$JS.API.CONSUMER.MSG.NEXT." + fixture.stream() + "." + consumer(), new byte[0]);
        await().until(() -> fixture.management()
                        .getConsumerInfo(fixture.stream(), consumer())
                        .getDelivered()
                        .getStreamSequence()
                == 2);
        taken.countDown();

        await().untilAsserted(
                        () -> assertThat(seen).isEqualTo(isFollowed ? List.of("0", "1", "2") : List.of("0", "1")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", "paused", "stopped"})
    void shouldReadAStreamThatWasCreatedAgainFromItsBeginning(String meanwhile) throws Exception {
        fixture.createStream().publishNumbers(2);
        JetStreamListenerContainer listener = start(DeliverPolicy.All);
        await().until(() -> seen.size() == 2);
        if (meanwhile.equals("paused")) {
            listener.pause();
        } else if (meanwhile.equals("stopped")) {
            listener.stop();
        }

        fixture.management().deleteStream(fixture.stream());
        fixture.createStream().publishNumbers(3);
        listener.resume();
        listener.start();

        await().untilAsserted(() -> assertThat(seen).containsExactly("0", "1", "0", "1", "2"));
    }
}
