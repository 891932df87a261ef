package dev.natsbroker.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.core.NatsOperations;
import io.nats.client.Connection;
import io.nats.client.NUID;
import io.nats.client.Subscription;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

@Tag("full")
class PayloadClassHeaderTest {
    record Paid(int cents) {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNameTheClassUnlessThatIsTurnedOff(boolean isOn) throws Exception {
        try (var context = new AnnotationConfigApplicationContext()) {
            Applications.properties(TestServer.shared())
                    .and("nats.payload-class-header=" + isOn)
                    .applyTo(context);
            context.register(NatsAutoConfiguration.class);
            context.refresh();
            Subscription payments = context.getBean(Connection.class).subscribe(NUID.nextGlobal());

            context.getBean(NatsOperations.class)
                    .to(payments.getSubject())
                    .header(NatsHeaders.PAYLOAD_CLASS, "Copied")
                    .payload(new Paid(1))
                    .publish();

            assertThat(payments.nextMessage(Wait.LIMIT).getHeaders().getFirst(NatsHeaders.PAYLOAD_CLASS))
                    .isEqualTo(isOn ? "PayloadClassHeaderTest.Paid" : null);
        }
    }
}
