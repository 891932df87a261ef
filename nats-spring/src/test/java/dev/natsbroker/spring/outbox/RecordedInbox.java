package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.transaction.Inbox;
import io.nats.client.JetStreamManagement;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.messaging.handler.annotation.SendTo;

/**
 * The messages that {@link TableRecorder} leaves in the inbox: one for each way in which a message is identified. Their results wait in the outbox.
 *
 * @param nats runs in virtual time, so that a message without an id is stored at the same time in every run
 */
record RecordedInbox(BrokerFixture nats, JdbcOutbox outbox) {
    static final String RESULTS = "out.invoices";

    static final List<String> ORDERS =
            List.of("without an id", "with an id", "with a long id", "result of 0.3.0", "result with a time");

    record Billing(List<String> handled) {
        @JetStreamListener(stream = "IN", consumer = "billing", inbox = "true")
        @SendTo(RESULTS)
        String bill(String order) {
            handled.add(order);
            return order;
        }
    }

    /** Delivers the recorded messages and then {@code further} ones to a listener with the inbox, and returns those that it has handled. */
    @SuppressWarnings("try")
    List<String> deliver(String... further) throws Exception {
        JetStreamManagement streams = nats.client().jetStreamManagement();
        streams.addStream(OutboxFixture.stream("IN", "in").build());
        publish(ORDERS.get(0), new Headers());
        publish(ORDERS.get(1), id("order-1"));
        publish(ORDERS.get(2), id("x".repeat(300)));
        publish(ORDERS.get(3), id("SHOP.checkout.17.0"));
        publish(ORDERS.get(4), id("SHOP.checkout.18.0").put("Nats-Result-Source-Time", "1767225600000000000"));
        for (String order : further) {
            publish(order, new Headers());
        }
        List<String> handled = new CopyOnWriteArrayList<>();
        try (ListenerContext context = ListenerContext.start(nats, Map.of(), beans -> {
            beans.registerBean(Inbox.class, () -> new JdbcInbox(outbox));
            beans.registerBean(Billing.class, () -> new Billing(handled));
        })) {
            await().ignoreExceptions()
                    .until(
                            () -> streams.getConsumerInfo("IN", "billing")
                                    .getAckFloor()
                                    .getStreamSequence(),
                            floor -> floor == ORDERS.size() + further.length);
        } finally {
            streams.deleteStream("IN");
        }
        return handled;
    }

    private static Headers id(String id) {
        return new Headers().put("Nats-Msg-Id", id);
    }

    private void publish(String order, Headers headers) throws Exception {
        nats.client().jetStream().publish("in", headers, order.getBytes(UTF_8));
    }
}
