package dev.natsbroker.spring.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.natsbroker.spring.config.AttributeResolver;
import dev.natsbroker.spring.config.ListenerBean;
import dev.natsbroker.spring.config.ListenerOperation;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.transaction.Inbox;
import io.nats.client.Connection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.messaging.handler.annotation.DestinationVariable;
import org.springframework.messaging.handler.annotation.SendTo;

/** A listener class with a method that could never be called, or with two for one message, fails the start. */
class ListenerClassChecksTest {

    static class NoConsumer {
        @JetStreamHandler("a")
        void a() {}
    }

    @JetStreamListener(stream = "S", consumer = "c")
    static class NoMethods {}

    @JetStreamListener(stream = "S", consumer = "c")
    static class Overlapping {
        @JetStreamHandler("orders.*.paid")
        void a() {}

        @JetStreamHandler("orders.7.*")
        void b() {}
    }

    @JetStreamListener(stream = "S", consumer = "c")
    static class SameType {
        @JetStreamHandler(types = "paid")
        void a() {}

        @JetStreamHandler(types = {"created", "paid"})
        void b() {}
    }

    @JetStreamListener(stream = "S", consumer = "c", payloadType = CharSequence.class)
    static class SameClass {
        @JetStreamHandler
        void a(String text) {}

        @JetStreamHandler
        void b(String text) {}
    }

    @JetStreamListener(stream = "S", consumer = "c")
    static class NoPayloadType {
        @JetStreamHandler
        void a(CharSequence text) {}
    }

    @JetStreamListener(stream = "S", consumer = "c")
    static class SameName {
        @JetStreamHandler
        void a(List<String> texts) {}

        @JetStreamHandler
        void b(Set<String> texts) {}
    }

    @JetStreamListener(stream = "S", consumer = "c")
    static class TwoDefaults {
        @JetStreamHandler(isDefault = true)
        void a() {}

        @JetStreamHandler(isDefault = true)
        void b() {}
    }

    @JetStreamListener(stream = "S", consumer = "c", subjects = "orders.>")
    static class NeverDelivered {
        @JetStreamHandler("invoices.new")
        void a() {}
    }

    @JetStreamListener(stream = "S", consumer = "c")
    static class UnknownVariable {
        @JetStreamHandler("orders.*")
        void a(@DestinationVariable String id) {}
    }

    @JetStreamListener(stream = "S", consumer = "c")
    static class UnfilledResult {
        @JetStreamHandler("orders.{id}")
        @SendTo("invoices.{country}")
        String a() {
            return "invoice";
        }
    }

    @JetStreamListener(stream = "S", consumer = "c", batch = true)
    static class Batches extends NoConsumer {}

    @JetStreamListener(stream = "S", consumer = "c", typeHeader = "Type")
    static class UnusedHeader extends NoConsumer {}

    @JetStreamListener(stream = "S", consumer = "c", payloadType = String.class)
    static class UnusedPayloadType extends NoConsumer {}

    static class HeaderOnMethod {
        @JetStreamListener(stream = "S", consumer = "c", typeHeader = "Type")
        void a() {}
    }

    @JetStreamListener(stream = "S", consumer = "c", inbox = "true")
    static class OutsideTheTransaction extends NoConsumer {
        @JetStreamHandler("b")
        CompletableFuture<String> b() {
            return new CompletableFuture<>();
        }
    }

    @JetStreamListener(stream = "S", consumer = "parent")
    static class Parent extends NoConsumer {}

    @JetStreamListener(stream = "S", consumer = "first")
    @JetStreamListener(stream = "T", consumer = "second")
    static class Child extends Parent {}

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments(new NoConsumer(), "annotate the class with @JetStreamListener"),
                arguments(new NoMethods(), "annotate them with @JetStreamHandler"),
                arguments(new Overlapping(), "A message can be for both"),
                arguments(new SameType(), "type 'paid'"),
                arguments(new SameClass(), "take java.lang.String"),
                arguments(
                        new NoPayloadType(), "set the listener's payloadType to a supertype of java.lang.CharSequence"),
                arguments(new SameName(), "take a class that senders name 'List'"),
                arguments(new TwoDefaults(), "can be the default method"),
                arguments(new NeverDelivered(), "takes 'invoices.new', but the consumer delivers only [orders.>]"),
                arguments(new UnknownVariable(), "needs a placeholder {id}"),
                arguments(new UnfilledResult(), "@SendTo subject 'invoices.{country}'"),
                arguments(new Batches(), "cannot take batches"),
                arguments(new UnusedHeader(), "none of its methods has types"),
                arguments(new UnusedPayloadType(), "It has a payloadType"),
                arguments(new HeaderOnMethod(), "move @JetStreamListener to the class"),
                arguments(
                        new OutsideTheTransaction(),
                        "has an inbox, and so needs a method that does its work on the transaction's thread"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void shouldRefuse(Object listener, String reason) {
        assertThat(ListenerTypes.hasListeners(listener.getClass())).isTrue();
        assertThatThrownBy(() -> register(listener))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void shouldReplaceTheConsumersOfASuperclassAndInheritItsMethods() {
        // when
        List<ListenerOperation> operations = register(new Child()).describe();

        // then
        assertThat(operations).extracting(ListenerOperation::name).containsExactly("listener.a", "listener#2.a");
        assertThat(operations)
                .extracting(operation -> ((ListenerOperation.FromStream) operation.source()).consumer())
                .containsExactly("first", "second");
    }

    private static NatsListenerEndpointRegistry register(Object listener) {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerSingleton("inbox", (Inbox) work -> {
            throw new AssertionError("No listener is started");
        });
        NatsListenerContainerFactory factory = new NatsListenerContainerFactory(
                new NatsConnections(List.of(new Unconnected())), new PayloadConverters());
        NatsListenerEndpointRegistry registry = new NatsListenerEndpointRegistry();
        new JetStreamListenerAnnotationHandler()
                .register(
                        new ListenerBean(
                                listener,
                                "listener",
                                listener.getClass(),
                                new AttributeResolver(beans, ignored -> factory)),
                        registry);
        return registry;
    }

    private static final class Unconnected implements NatsConnectionFactory {
        @Override
        public String getName() {
            return "default";
        }

        @Override
        public Connection getConnection() {
            throw new AssertionError("No listener is started");
        }

        @Override
        public CompletableFuture<Connection> whenConnected() {
            return new CompletableFuture<>();
        }

        @Override
        public @Nullable Connection getConnectionIfPresent() {
            return null;
        }
    }
}
