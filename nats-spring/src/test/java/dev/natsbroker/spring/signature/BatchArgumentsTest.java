package dev.natsbroker.spring.signature;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.support.converter.JacksonConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.messaging.handler.annotation.DestinationVariable;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.messaging.support.GenericMessage;
import tools.jackson.databind.json.JsonMapper;

/** The lists of a batch method stay aligned, whatever its messages lack. */
@Tag("full")
class BatchArgumentsTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final LogCapture log = new LogCapture();

    abstract static class Archive<T> {
        final List<String> rows = new CopyOnWriteArrayList<>();
        volatile Map<String, Object> headers = Map.of();

        @JetStreamListener(stream = "ORDERS", consumer = "archive", subjects = "orders.{shop}", batch = true)
        void on(
                @Header(NatsHeaders.MESSAGE_KEY) List<String> keys,
                List<T> orders,
                @DestinationVariable("shop") int[] shops,
                @Headers Map<String, Object> all) {
            headers = all;
            for (int i = 0; i < orders.size(); i++) {
                rows.add(keys.get(i) + " " + orders.get(i) + " " + shops[i]);
            }
        }
    }

    record Order(int id) {}

    static class Orders extends Archive<Order> {}

    @Test
    void shouldLeaveOutOnlyTheMessagesThatCannotBeRead() throws Exception {
        JetStreamManagement streams = nats.client().jetStreamManagement();
        streams.addStream(StreamConfiguration.builder()
                .name("ORDERS")
                .subjects("orders.*", "copies")
                .storageType(StorageType.Memory)
                .build());
        JetStreamTemplate template = new JetStreamTemplate(
                nats.connectionFactory(), new PayloadConverters(new JacksonConverter(JsonMapper.shared())));
        template.to("orders.1").key("ann lee").payload(new Order(1)).publish();
        template.to("orders.unknown").key("bob").payload(new Order(2)).publish();
        template.to("orders.3").key("cy").payload("no JSON").publish();
        template.to("orders.4").payload(new Order(4)).publish();
        template.to("orders.5").key("eve").payload(new Order(5)).publish();

        try (ListenerContext application = ListenerContext.start(nats, Orders.class)) {
            Orders orders = application.bean(Orders.class);
            await().until(() -> orders.rows.size() >= 3);
            template.to("copies")
                    .payload(new GenericMessage<>("tea", orders.headers))
                    .publish();

            assertThat(orders.rows).containsExactly("ann lee Order[id=1] 1", "null Order[id=4] 4", "eve Order[id=5] 5");
            assertThat(streams.getLastMessage("ORDERS", "copies").getHeaders().keySet())
                    .doesNotContain("Nats-Msg-Key", "Payload-Class");
            assertThat(log.lines()).noneMatch(line -> line.startsWith("Argument"));
        }
    }
}
