package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import dev.natsbroker.test.NatsFault;
import dev.natsbroker.test.NatsFaults;
import io.nats.client.Connection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.integration.channel.DirectChannel;

/** Spring Cloud Stream binds again only after half a minute, so provisioning outlasts a request that gets no answer. */
@EmbeddedNats
@Tag("full")
class SlowStartTest {

    @Test
    void shouldAskAgainAfterATimeout(NatsBroker broker, NatsFaults faults, NatsAssertions nats) throws Exception {
        try (BinderFixture fixture = new BinderFixture(broker, "nats.connect-timeout=2s")) {
            Connection connection = fixture.jetStream().execute(open -> open);
            NatsFault unanswered = faults.refusePublish("$JS.API.STREAM.NAMES");

            CompletableFuture<DirectChannel> output = CompletableFuture.supplyAsync(() -> fixture.send("invoices"));
            await().until(() -> String.valueOf(connection.getLastError()).contains("STREAM.NAMES"));
            unanswered.close();

            output.get(LIMIT.toSeconds(), TimeUnit.SECONDS).send(BinderFixture.message("1"));
            nats.published("invoices").awaitCount(1, LIMIT);
        }
    }
}
