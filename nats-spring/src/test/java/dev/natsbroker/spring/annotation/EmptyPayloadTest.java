package dev.natsbroker.spring.annotation;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverter;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.KeyValue;
import io.nats.client.api.KeyValueConfiguration;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.messaging.handler.annotation.Payload;

/** A format that writes a value of defaults as no bytes, as Protobuf does. */
class EmptyPayloadTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    record Stock(int count) {}

    static class Compact implements PayloadConverter {
        @Override
        public @Nullable String contentType() {
            return null;
        }

        @Override
        public boolean canWrite(Class<?> type) {
            return type == Stock.class;
        }

        @Override
        public boolean canRead(Type type, @Nullable String contentType) {
            return type == Stock.class;
        }

        @Override
        public byte[] write(Object value) {
            return new byte[((Stock) value).count()];
        }

        @Override
        public Object read(byte[] payload, Type type) {
            return new Stock(payload.length);
        }
    }

    static class Echo {
        @Subscribe("required")
        Stock required(Stock stock) {
            return stock;
        }

        @Subscribe("optional")
        String optional(@Payload(required = false) @Nullable Stock stock, Optional<Stock> wrapped) {
            return stock + " " + wrapped;
        }
    }

    @Test
    @SuppressWarnings("try")
    void shouldReadARequestAndItsReplyButKeepNullWhereThePayloadIsOptional() {
        try (ListenerContext context = ListenerContext.start(nats, Compact.class, Echo.class)) {
            NatsTemplate template = new NatsTemplate(nats.connectionFactory(), new PayloadConverters(new Compact()));

            assertThat(nats.askUntilAnswered("optional", "")).isEqualTo("null Optional.empty");
            nats.askUntilAnswered("required", "x");
            assertThat(template.request("required", new Stock(0), Stock.class)).isEqualTo(new Stock(0));
        }
    }

    static class Shelf {
        final Queue<Integer> singles = new ConcurrentLinkedQueue<>();
        final Queue<Integer> batched = new ConcurrentLinkedQueue<>();
        final Queue<Integer> watched = new ConcurrentLinkedQueue<>();

        @JetStreamListener(stream = "KV_stock", consumer = "one")
        void one(Stock stock) {
            singles.add(stock.count());
        }

        @JetStreamListener(stream = "KV_stock", consumer = "many", batch = true)
        void many(List<Stock> stocks) {
            stocks.forEach(stock -> batched.add(stock.count()));
        }

        @KeyValueListener(bucket = "stock", deletes = true)
        void changed(Stock stock) {
            watched.add(stock.count());
        }
    }

    @Test
    void shouldReadAnEmptyValueButNoneFromTheRemovalOfAKey() throws Exception {
        // given
        Connection connection = nats.client();
        connection
                .keyValueManagement()
                .create(KeyValueConfiguration.builder().name("stock").build());
        KeyValue bucket = connection.keyValue("stock");
        bucket.put("tea", new byte[0]);
        bucket.delete("coffee");
        bucket.put("milk", new byte[2]);

        // when
        try (ListenerContext context = ListenerContext.start(nats, Compact.class, Shelf.class)) {
            // then
            Shelf shelf = context.bean(Shelf.class);
            await().untilAsserted(() -> assertThat(List.of(shelf.singles, shelf.batched, shelf.watched))
                    .allSatisfy(counts -> assertThat(counts).containsExactly(0, 2)));
        }
    }
}
