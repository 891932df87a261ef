package dev.natsbroker.broker.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ReservedPort;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener.Events;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The client when its broker goes, and comes back on the same port at once. */
@SuppressWarnings("try") // Connection.close() declares InterruptedException
class JnatsReconnectTest {
    private final BlockingQueue<Events> events = new LinkedBlockingQueue<>();

    private Options reconnecting(NatsBroker broker) {
        return Brokers.options(broker)
                .reconnectWait(Duration.ofMillis(20))
                .reconnectJitter(Duration.ofMillis(1))
                .maxReconnects(-1)
                .connectionListener((connection, event) -> events.add(event))
                .build();
    }

    @Test
    void shouldComeBackWithItsSubscriptionsAfterARestart() throws Exception {
        try (ReservedPort port = new ReservedPort();
                NatsBroker first = Brokers.startOn(port.number());
                Connection connection = Brokers.connect(reconnecting(first))) {
            Subscription subscription = connection.subscribe("foo");
            connection.flush(Await.LIMIT);
            first.stop();
            awaitEvent(Events.DISCONNECTED);

            try (NatsBroker second = Brokers.startOn(port.number())) {
                awaitEvent(Events.RESUBSCRIBED);
                connection.flush(Await.LIMIT);
                connection.publish("foo", "again".getBytes(UTF_8));

                Message message = subscription.nextMessage(Await.LIMIT);
                assertThat(message).isNotNull();
                assertThat(message.getData()).isEqualTo("again".getBytes(UTF_8));
                assertThat(connection.getServerInfo().getServerId()).isEqualTo(second.serverId());
            }
        }
    }

    @Test
    void shouldBeToldOfLameDuckMode() throws Exception {
        try (NatsBroker broker = Brokers.start();
                Connection connection = Brokers.connect(reconnecting(broker))) {
            connection.flush(Await.LIMIT);

            broker.enterLameDuckMode();

            awaitEvent(Events.LAME_DUCK);
        }
    }

    private void awaitEvent(Events wanted) throws InterruptedException {
        Events event = events.poll(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS);
        while (event != null && event != wanted) {
            event = events.poll(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS);
        }
        assertThat(event).isEqualTo(wanted);
    }
}
