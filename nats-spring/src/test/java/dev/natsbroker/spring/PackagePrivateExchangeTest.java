package dev.natsbroker.spring;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.exchange.NatsExchange;
import dev.natsbroker.spring.exchange.NatsExchangeProxyFactory;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Exchange interfaces of an application, which the library cannot see: theirs is another package. */
class PackagePrivateExchangeTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    interface Greeting {
        default String polite(String text, Object... more) {
            return "Dear " + text + more.length;
        }

        default void refuse() {
            throw new IllegalArgumentException("own exception");
        }
    }

    @NatsExchange("greet")
    interface Greeter extends Greeting {
        @NatsExchange("one")
        String greet(String name);

        default String greetTwice(String name) {
            return greet(name) + ", " + polite(greet(name));
        }
    }

    @Test
    void shouldCallDefaultMethods() {
        // given
        nats.client()
                .createDispatcher()
                .subscribe(
                        "greet.one",
                        message -> message.getConnection().publish(message.getReplyTo(), message.getData()));
        NatsTemplate template =
                new NatsTemplate(nats.connectionFactory(), new PayloadConverters(), LIMIT, SendObservations.NONE);

        // when
        Greeter greeter = new NatsExchangeProxyFactory(template).createClient(Greeter.class);

        // then
        assertThat(greeter.greetTwice("Ada")).isEqualTo("Ada, Dear Ada0");
        assertThat(greeter.polite("Ada", 1, 2)).isEqualTo("Dear Ada2");
        assertThatIllegalArgumentException().isThrownBy(greeter::refuse).withMessage("own exception");
    }
}
