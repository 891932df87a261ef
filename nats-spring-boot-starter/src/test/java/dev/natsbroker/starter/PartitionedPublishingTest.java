package dev.natsbroker.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.config.JetStreamListenerEndpoint;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.core.ReceivedMessage;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.reactive.ReactiveDelivery;
import dev.natsbroker.spring.reactive.ReactiveJetStreamOperations;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.NUID;
import io.nats.client.Subscription;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Declaring a partitioned stream and publishing to it, on either server. */
@Tag("full")
class PartitionedPublishingTest {
    private static final int COUNT = 4;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {
        @Bean
        @ConditionalOnProperty("early")
        InitializingBean early(NatsOperations nats, @Value("${early}") String subject) {
            return () -> nats.publish(subject, "early");
        }
    }

    private final String name = "P" + NUID.nextGlobal();
    private final String orders = "of" + name;
    private final List<ConfigurableApplicationContext> applications = new ArrayList<>();

    @AfterEach
    void stop() {
        applications.forEach(ConfigurableApplicationContext::close);
    }

    /** A property that begins with a dot is one of the stream. */
    private ConfigurableApplicationContext run(String... properties) {
        String[] all = Stream.of(properties)
                .map(each -> each.startsWith(".") ? "nats.jetstream.streams." + name + each : each)
                .toArray(String[]::new);
        ConfigurableApplicationContext application = Applications.run(TestServer.shared(), Application.class, all);
        applications.add(application);
        return application;
    }

    private ConfigurableApplicationContext declare(String... more) {
        Stream<String> usual =
                Stream.of(".subjects=" + orders + ".{customer}.>", ".partitions=" + COUNT, ".partition-by=customer");
        return run(Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
    }

    private JetStreamOperations jetStream(String... more) {
        return declare(more).getBean(JetStreamOperations.class);
    }

    private String subject(String rest) {
        return orders + "." + rest;
    }

    private static JetStreamManagement streams(JetStreamOperations jetStream) {
        return jetStream.execute(Connection::jetStreamManagement);
    }

    @Test
    void shouldStoreEachKeyInOnePartitionInOrderAndUnderItsOwnSubject() throws Exception {
        JetStreamOperations jetStream = jetStream();

        List<CompletableFuture<PublishAck>> futures = IntStream.range(0, 600)
                .mapToObj(i -> jetStream.publishAsync(subject("c" + i % 20 + ".paid"), i))
                .toList();

        List<PublishAck> acks = futures.stream().map(CompletableFuture::join).toList();
        for (int i = 20; i < acks.size(); i++) {
            assertThat(acks.get(i).getStream()).isEqualTo(acks.get(i - 20).getStream());
            assertThat(acks.get(i).getSeqno()).isGreaterThan(acks.get(i - 20).getSeqno());
        }
        assertThat(acks.stream().map(PublishAck::getStream).distinct()).hasSize(COUNT);
        assertThat(streams(jetStream)
                        .getMessage(acks.get(7).getStream(), acks.get(7).getSeqno())
                        .getSubject())
                .isEqualTo(subject("c7.paid"));
    }

    @Test
    void shouldGiveAMessageKeyThePartitionOfTheSameTextInASubject() {
        JetStreamOperations jetStream =
                run(".subjects=" + orders, ".partitions=" + COUNT).getBean(JetStreamOperations.class);
        Partitioning bySubject = new Partitioning(name, COUNT, "key", List.of("{key}"));

        for (String key : List.of("ann", "bob", "Jürgen", "李", "e")) {
            assertThat(jetStream.to(orders).key(key).publish().getStream())
                    .isEqualTo(bySubject.streamOf(bySubject.partitionOf(key)));
        }
    }

    @Test
    void shouldStoreACorePublishAndShowEachMessageOnceToSubscribers() throws Exception {
        ConfigurableApplicationContext application = declare(".consumers.all.deliver-policy=all");
        JetStreamOperations jetStream = application.getBean(JetStreamOperations.class);
        Subscription subscriber = application.getBean(Connection.class).subscribe(subject(">"));

        application.getBean(NatsOperations.class).publish(subject("ann.seen"), "core");
        jetStream.publish(subject("ann.paid"), "stored");

        assertThat(subscriber.nextMessage(Wait.LIMIT).getSubject()).isEqualTo(subject("ann.seen"));
        assertThat(subscriber.nextMessage(Wait.LIMIT).getSubject()).isEqualTo(subject("ann.paid"));
        assertThat(jetStream.fetch(name, "all", 2, Duration.ofSeconds(10), String.class))
                .extracting(ReceivedMessage::getPayload)
                .containsExactly("core", "stored");
    }

    @Test
    void shouldReceiveAKeyBeyondAsciiAsItWasPublished() throws Exception {
        ConfigurableApplicationContext application = declare();
        Subscription subscriber = application.getBean(Connection.class).subscribe(subject(">"));

        application.getBean(JetStreamOperations.class).publish(subject("Jürgen李.paid"), 1);

        assertThat(subscriber.nextMessage(Wait.LIMIT).getSubject()).isEqualTo(subject("Jürgen李.paid"));
    }

    @Test
    void shouldStoreARequest() {
        NatsOperations nats = declare().getBean(NatsOperations.class);

        assertThat(nats.request(subject("ann.paid"), 1, String.class)).contains(name + "-");
    }

    @Test
    void shouldStoreWhatABeanPublishesWhileItIsCreated() {
        declare();

        JetStreamOperations jetStream = jetStream("early=" + subject("ann.seen"));

        assertThat(jetStream.publish(subject("ann.paid"), 1).getSeqno()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"create", "none"})
    void shouldPublishThroughANamedConnection(String provision) {
        declare();
        ConfigurableApplicationContext application =
                declare("nats.connections.bulk.servers=${nats.servers}", "nats.jetstream.provision=" + provision);

        application.getBean("bulkNatsTemplate", NatsOperations.class).publish(subject("ann.seen"), "core");
        PublishAck ack = application
                .getBean("bulkJetStreamTemplate", JetStreamOperations.class)
                .publish(subject("ann.paid"), 1);

        assertThat(ack.getSeqno()).isEqualTo(2);
    }

    @Test
    void shouldLeaveTheSubjectAloneOnAServerWithoutThePartitions() throws Exception {
        try (TestServer other = TestServer.startOwn();
                ConfigurableApplicationContext application = declare("nats.connections.other.servers=" + other.url())) {
            Subscription subscriber =
                    application.getBean("otherNatsConnection", Connection.class).subscribe(subject(">"));

            application.getBean("otherNatsTemplate", NatsOperations.class).publish(subject("ann.seen"), "core");

            assertThat(subscriber.nextMessage(Wait.LIMIT).getSubject()).isEqualTo(subject("ann.seen"));
        }
    }

    @Test
    void shouldRefuseACounterThatMessageKeysWouldDivide() {
        JetStreamOperations jetStream =
                run(".subjects=" + orders, ".partitions=" + COUNT).getBean(JetStreamOperations.class);

        assertThatThrownBy(() -> jetStream
                        .to(orders)
                        .key("ann")
                        .header("Nats-Incr", "+1")
                        .publish())
                .hasMessageContaining("with other keys are in other partitions");
    }

    @Test
    void shouldFetchAndConsumeFromAllPartitions() {
        ConfigurableApplicationContext application =
                declare(".consumers.a.deliver-policy=all", ".consumers.b.deliver-policy=all");
        JetStreamOperations jetStream = application.getBean(JetStreamOperations.class);
        List<String> sent = IntStream.range(0, 12).mapToObj(i -> "c" + i).toList();
        sent.forEach(customer -> jetStream.publish(subject(customer + ".paid"), customer));

        List<ReceivedMessage<String>> fetched =
                new ArrayList<>(jetStream.fetch(name, "a", 5, Duration.ofSeconds(10), String.class));
        assertThat(fetched).hasSize(5);
        fetched.addAll(jetStream.fetch(name, "a", 100, Duration.ZERO, String.class));
        List<String> consumed = application
                .getBean(ReactiveJetStreamOperations.class)
                .consume(name, "b", String.class)
                .map(ReactiveDelivery::value)
                .take(sent.size())
                .collectList()
                .block(Wait.LIMIT);

        assertThat(fetched).extracting(ReceivedMessage::getPayload).containsExactlyInAnyOrderElementsOf(sent);
        assertThat(consumed).containsExactlyInAnyOrderElementsOf(sent);
    }

    @Test
    void shouldKeepExpectationsAndBatchesWithinAPartition() {
        JetStreamOperations jetStream = jetStream(".allow-atomic-publish=true");
        PublishAck first = jetStream
                .to(subject("ann.paid"))
                .expectedStream(name)
                .expectedLastSubjectSequence(0)
                .publish();

        PublishAck batch = jetStream
                .atomicBatch()
                .add(subject("ann.a"), 1)
                .add(subject("ann.b"), 2)
                .add(subject("ann.c"), 3)
                .commit();

        assertThat(batch.getStream()).isEqualTo(first.getStream());
        assertThat(batch.getSeqno()).isEqualTo(4);
        assertThatThrownBy(() -> jetStream
                        .to(subject("ann.paid"))
                        .expectedLastSubjectSequence(0)
                        .publish())
                .hasMessageContaining("wrong last sequence");
        assertThatThrownBy(() -> jetStream
                        .to(subject("ann.paid"))
                        .expectedLastSequence(4)
                        .publish())
                .hasMessageContaining("each partition has its own sequences");
        assertThatThrownBy(() -> jetStream
                        .atomicBatch()
                        .add(subject("a.x"), 1)
                        .add(subject("b.x"), 2)
                        .commit())
                .hasMessageContaining("different partitions");
    }

    @Test
    void shouldDeliverADelayedMessageUnderItsOwnSubject() {
        assumeTrue(TestServer.isEmbedded(), "an extension");
        JetStreamOperations jetStream =
                jetStream(".allow-message-schedules=true", ".consumers.due.filter-subjects=" + subject("*.due"));

        jetStream.to(subject("ann.due")).payload("pay").deliverAt(Instant.EPOCH).publish();

        assertThat(jetStream.fetch(name, "due", 1, Duration.ofSeconds(10), String.class))
                .extracting(ReceivedMessage::getPayload)
                .containsExactly("pay");
    }

    @Test
    void shouldDeliverAScheduledMessageUnderItsTarget() {
        JetStreamOperations jetStream =
                jetStream(".allow-message-schedules=true", ".consumers.due.filter-subjects=" + subject("*.due"));

        jetStream
                .to(subject("ann.reminder"))
                .payload("pay")
                .deliverAt(Instant.EPOCH.plusSeconds(1), subject("ann.due"))
                .publish();

        assertThat(jetStream.fetch(name, "due", 1, Duration.ofSeconds(10), String.class))
                .extracting(ReceivedMessage::getPayload)
                .containsExactly("pay");
        assertThatThrownBy(() -> jetStream
                        .to(subject("ann.reminder"))
                        .deliverAt(Instant.now(), subject("bob.due"))
                        .publish())
                .hasMessageContaining("the same key");
    }

    @ParameterizedTest
    @ValueSource(strings = {".partitions=2", ".partitions=6", ".partition-by="})
    void shouldFailTheStartIfKeysWouldMove(String change) throws Exception {
        JetStreamOperations first = jetStream();

        assertThatThrownBy(() -> declare(change, "nats.jetstream.provision=update"))
                .rootCause()
                .hasMessageContaining("but has 4 partitions by {customer}");

        assertThat(streams(first).getStreamNames(name + ".>")).hasSize(COUNT);
    }

    @Test
    void shouldNotPublishWithAnotherCountThatNothingHasProvisioned() {
        jetStream();
        JetStreamOperations wrong = jetStream(".partitions=2", "nats.jetstream.provision=none");
        JetStreamOperations right = jetStream("nats.jetstream.provision=none");

        assertThatThrownBy(() -> wrong.publish(subject("ann.paid"), 1))
                .hasMessageContaining("is declared with 2 partitions");
        assertThat(right.publish(subject("ann.paid"), 1).getSeqno()).isOne();
    }

    @Test
    void shouldStoreTheMessageOfAPublisherThatDoesNotKnowOfThePartitions() {
        assumeTrue(TestServer.isEmbedded(), "nats-server does not find the partition");
        var first = jetStream().publish(subject("ann.placed"), 1);

        var second = run().getBean(JetStreamOperations.class).publish(subject("ann.paid"), 2);

        assertThat(second.getStream()).isEqualTo(first.getStream());
        assertThat(second.getSeqno()).isEqualTo(2);
    }

    @Test
    void shouldFailAPublisherThatDoesNotKnowOfThePartitionsOnNatsServer() {
        assumeTrue(System.getProperty(TestServer.REFERENCE) != null, "needs nats-server");
        jetStream();
        JetStreamOperations unaware = run("nats.jetstream.publish-timeout=1s").getBean(JetStreamOperations.class);

        assertThatThrownBy(() -> unaware.publish(subject("ann.paid"), 1))
                .hasMessageContaining("declare its stream here if that has partitions");
    }

    @Test
    void shouldStoreTheCorePublishOfAnApplicationThatOnlyListensToTheStream() throws Exception {
        jetStream();
        ConfigurableApplicationContext application = run();
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        JetStreamListenerEndpoint endpoint = new JetStreamListenerEndpoint("all", name, "all");
        endpoint.setHandler((message, ack) -> received.add(message.getSubject()));
        NatsListenerContainer listener =
                application.getBean(NatsListenerContainerFactory.class).createContainer(endpoint);
        listener.start();

        application.getBean(NatsOperations.class).publish(subject("ann.seen"), "core");

        assertThat(received.poll(Wait.LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(subject("ann.seen"));
        listener.stop();
    }

    @Test
    void shouldRefuseAPlainStreamBesideThePartitions() {
        jetStream();

        assertThatThrownBy(() -> run(".subjects=other" + orders))
                .rootCause()
                .hasMessageContaining("exists with 4 partitions");
        assertThatThrownBy(() -> run("nats.jetstream.streams.X" + name + ".subjects=" + subject("ann.*")))
                .rootCause()
                .hasMessageContaining("exists with 4 partitions");
    }

    @Test
    void shouldRefusePartitionsBesideAPlainStream() {
        run(".subjects=" + subject(">"));

        assertThatThrownBy(this::declare).rootCause().hasMessageContaining("exists without partitions");
        assertThatThrownBy(() -> run(
                        "nats.jetstream.streams.X" + name + ".subjects=" + subject("a"),
                        "nats.jetstream.streams.X" + name + ".partitions=2"))
                .rootCause()
                .hasMessageContaining("overlap those of [" + name + "]");
    }

    @Test
    void shouldFinishACreationThatWasInterruptedButNotHideALostPartition() throws Exception {
        JetStreamManagement streams = streams(jetStream());
        streams.deleteStream(name + "-0");
        streams.deleteStream(name + "-3");

        declare();
        streams.deleteStream(name + "-2");

        assertThatThrownBy(this::declare).rootCause().hasMessageContaining("has lost its partitions [" + name + "-2]");
        declare("nats.jetstream.provision=update");
        assertThat(streams.getStreamNames(name + ".>")).hasSize(COUNT);
    }

    @Test
    void shouldRestoreTheMetadataOfPartitionsAsLongAsOneHasIt() throws Exception {
        JetStreamManagement streams = streams(jetStream());
        replaceMetadata(streams, COUNT - 1);
        assertThatThrownBy(() -> declare(".partitions=2")).hasStackTraceContaining("has lost its metadata");

        declare();

        assertThat(streams.getStreamInfo(name + "-1").getConfiguration().getMetadata())
                .containsEntry("partition.number", "1")
                .containsEntry("team", "a");
        replaceMetadata(streams, COUNT);
        assertThatThrownBy(this::declare).hasStackTraceContaining("no other shows how the stream is divided");
    }

    private void replaceMetadata(JetStreamManagement streams, int count) throws Exception {
        for (int number = 0; number < count; number++) {
            StreamConfiguration partition =
                    streams.getStreamInfo(name + "-" + number).getConfiguration();
            streams.updateStream(StreamConfiguration.builder(partition)
                    .metadata(Map.of("team", "a"))
                    .build());
        }
    }
}
