package dev.natsbroker.spring.listener.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.annotation.JetStreamHandler;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.StreamConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Released starters read and write these texts, so none may be adapted to the code. {@code StarterMetadataTest} has the other formats. */
class ListenerMetadataTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    record Refund(int cents) {}

    @JetStreamListener(
            stream = "ORDERS",
            consumer = "billing",
            subjects = "orders.>",
            typeHeader = "Type",
            maxAckPending = "1",
            provision = Provision.UPDATE)
    static class Billing {
        @JetStreamHandler("orders.{id}.paid")
        void bySubject(String order) {}

        @JetStreamHandler(subjects = "orders.*.changed", types = "moved")
        void byType(String order) {}

        @JetStreamHandler
        void byClass(Refund refund) {}

        @JetStreamHandler(isDefault = true)
        void other(String order) {}
    }

    @Test
    void shouldKeepTheFormatOfWhatAListenerStores() throws Exception {
        JetStreamManagement streams = nats.client().jetStreamManagement();
        streams.addStream(StreamConfiguration.builder()
                .name("ORDERS")
                .subjects("orders.>")
                .build());

        ListenerContext.start(nats, Billing.class).close();

        assertThat(streams.getConsumerInfo("ORDERS", "billing")
                        .getConsumerConfiguration()
                        .getMetadata())
                .containsEntry("spring.methods", ">\n> Refund\norders.*.changed moved\norders.*.paid")
                .containsEntry("spring.subjects", "0 orders.>")
                .containsEntry("spring.one_at_a_time", "true")
                .containsEntry("spring.result_ids", "position");
    }
}
