package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.annotation.JetStreamHandler;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.topology.ConsumerMetadata;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the listeners of an application leave to each other, and to those of another release. */
@Tag("full")
class OtherReleasesTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private final Calls calls = new Calls(new ConcurrentLinkedQueue<>());
    private final List<ListenerContext> instances = new ArrayList<>();

    record Calls(Queue<String> all) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
    sealed interface Event {}

    record Paid() implements Event {}

    record Refunded() implements Event {}

    @JetStreamListener(
            stream = "${stream}",
            consumer = "${consumer}",
            payloadType = Event.class,
            deadLetter = "${dead}")
    record Ledger(Calls calls) {
        @JetStreamHandler
        void on(Paid paid) {
            calls.all.add("method");
        }

        @JetStreamHandler(isDefault = true)
        void other(Message message) {
            calls.all.add("default");
        }
    }

    record Whole(Calls calls) {
        @JetStreamListener(
                stream = "${stream}",
                consumer = "${consumer}",
                subjects = "${whole}",
                provision = Provision.UPDATE)
        void on(String job) {
            calls.all.add(job);
        }
    }

    record Split(Calls calls) {
        @JetStreamListener(
                id = "a",
                stream = "${stream}",
                consumer = "${consumer}",
                subjects = "*.a",
                provision = Provision.UPDATE)
        void a(String job) {
            calls.all.add(job);
        }

        @JetStreamListener(
                id = "b",
                stream = "${stream}",
                consumer = "${second}",
                subjects = "*.b",
                provision = Provision.UPDATE,
                autoStartup = "false")
        void b(String job) {
            calls.all.add(job);
        }
    }

    private ListenerContext start(Class<?> listener, String key, String value) {
        var properties = Map.<String, Object>of(
                "stream", fixture.stream(), "consumer", fixture.consumer(), "dead", fixture.deadLetters(), key, value);
        instances.add(0, ListenerContext.start(nats, properties, context -> {
            context.registerBean(Calls.class, () -> calls);
            context.register(listener);
        }));
        return instances.get(0);
    }

    @AfterEach
    void stopAll() {
        instances.forEach(ListenerContext::close);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            *.x        | {"type":"Refunded"} | waits
            *.y        | {"type":"Refunded"} | default
            *.x        | {"type":"Paid"}     | method
            *.x refund | {"type":"Refunded"} | waits
            *.x other  | {"type":"Refunded"} | default
            > Refunded | {"type":"Refunded"} | waits
            > Event    | {"type":"Refunded"} | waits
            > Cheque   | {"type":"Refunded"} | default
            > Cheque   | {"type":"Cheque"}   | waits
            > Cheque   | {"type":"Nonsense"} | dead
            > Cheque   | {}                  | dead
            > Cheque   | <html>              | dead
            """)
    void shouldLeaveOnlyWhatTheMethodOfAnotherReleaseWouldTake(String claim, String payload, String outcome)
            throws Exception {
        // given: the other release has started since the last look at the consumer
        fixture.createStream().createDeadLetterStream();
        start(Ledger.class, "release", "old");
        ConsumerConfiguration consumer = fixture.consumerInfo().getConsumerConfiguration();
        String methods = consumer.getMetadata().get("spring.methods") + "\n" + claim;
        fixture.management()
                .updateConsumer(fixture.stream(), ConsumerMetadata.with(consumer, "spring.methods", methods));

        // when
        fixture.publish("x", new Headers().put("Kind", "refund"), payload);

        // then
        assertThat(await().until(this::outcome, each -> !each.isEmpty())).isEqualTo(outcome);
    }

    private String outcome() throws Exception {
        if (fixture.consumerInfo().getRedelivered() > 0) {
            return "waits";
        }
        return fixture.deadLetterCount() > 0 ? "dead" : String.join(",", calls.all);
    }

    @ParameterizedTest
    @ValueSource(strings = {"*.*", ">", ""})
    void shouldSplitTheListenerOfAWorkQueue(String whole) throws Exception {
        // given
        fixture.management()
                .addStream(StreamConfiguration.builder(fixture.streamConfiguration())
                        .retentionPolicy(RetentionPolicy.WorkQueue)
                        .build());
        NatsListenerContainer old = start(Whole.class, "whole", whole).container();
        old.pause();
        fixture.publish("b", "b");
        fixture.publish("a", "a");

        // when
        ListenerContext next = start(Split.class, "second", "second");
        old.resume();
        await().until(() -> fixture.consumerInfo().getNumWaiting() > 1);
        next.registry().getContainer("b").start();

        // then
        await().untilAsserted(() -> assertThat(calls.all).containsExactlyInAnyOrder("a", "b"));
        assertThat(old.getProblem()).isNull();
        assertThat(start(Whole.class, "whole", whole).container().getProblem())
                .contains(whole.isEmpty() ? "delete those" : "delete the other consumer");
    }

    @Test
    void shouldRefuseToStartByHandBesideAListenerWithTheSameConsumer() throws Exception {
        fixture.createStream();
        var listeners = start(Split.class, "second", fixture.consumer()).registry();

        assertThatThrownBy(listeners.getContainer("b")::start).hasMessageContaining("'a' and 'b' both use consumer");

        listeners.getContainer("a").stop();
        listeners.getContainer("b").start();
        fixture.publish("b", "b");
        await().until(() -> calls.all.contains("b"));
    }
}
