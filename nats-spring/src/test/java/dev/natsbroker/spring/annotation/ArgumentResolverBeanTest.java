package dev.natsbroker.spring.annotation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.listener.method.ListenerArgumentResolver;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.Order;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;

@Tag("full")
@SuppressWarnings("try")
class ArgumentResolverBeanTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    record Tenant(String name) {}

    record Resolver(String name) implements ListenerArgumentResolver {
        @Override
        public boolean supportsParameter(MethodParameter parameter) {
            return parameter.getParameterType() == Tenant.class;
        }

        @Override
        public Object resolveArgument(MethodParameter parameter, Message<?> message) {
            return new Tenant(name);
        }
    }

    static class ForSomethingElse implements HandlerMethodArgumentResolver {
        @Override
        public boolean supportsParameter(MethodParameter parameter) {
            return true;
        }

        @Override
        public Object resolveArgument(MethodParameter parameter, Message<?> message) {
            return "taken over";
        }
    }

    static class Application {
        @Subscribe("order")
        String order(String article, Tenant tenant) {
            return article + " for " + tenant.name();
        }

        @Bean
        @Order(2)
        Resolver second() {
            return new Resolver("second");
        }

        @Bean
        @Order(1)
        Resolver first() {
            return new Resolver("first");
        }
    }

    static class Adding implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof NatsListenerContainerFactory factory) {
                factory.addArgumentResolvers(List.of(new Resolver("added")));
            }
            return bean;
        }
    }

    @Test
    void shouldUseTheFirstBeanThatIsMeantForListeners() {
        try (ListenerContext context = ListenerContext.start(nats, ForSomethingElse.class, Application.class)) {
            assertThat(nats.askUntilAnswered("order", "tea")).isEqualTo("tea for first");
        }
    }

    @Test
    void shouldPreferAResolverThatIsAddedToTheFactory() {
        try (ListenerContext context = ListenerContext.start(nats, Map.of(), beans -> {
            beans.register(Adding.class, Application.class);
            beans.registerBean(NatsListenerContainerFactory.class, () -> ListenerContext.containerFactory(beans));
        })) {
            assertThat(nats.askUntilAnswered("order", "tea")).isEqualTo("tea for added");
        }
    }
}
