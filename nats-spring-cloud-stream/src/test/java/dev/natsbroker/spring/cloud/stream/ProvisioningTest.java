package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.consumer;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.message;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.next;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.producer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsProducerProperties;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.test.EmbeddedNats;
import io.nats.client.api.Mirror;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.cloud.stream.binder.ExtendedProducerProperties;
import org.springframework.cloud.stream.binder.HeaderMode;
import org.springframework.cloud.stream.provisioning.ProvisioningException;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.messaging.MessageHandlingException;

/** Which streams bindings use, and which they create. */
@EmbeddedNats
@Tag("full")
class ProvisioningTest {
    private final ExtendedConsumerProperties<NatsConsumerProperties> consumer = consumer();
    private final ExtendedProducerProperties<NatsProducerProperties> producer = producer();
    private BinderFixture fixture;

    @BeforeEach
    void open(NatsBroker broker) {
        fixture = new BinderFixture(
                broker,
                "nats.jetstream.streams.DECLARED.subjects=declared.>",
                "nats.jetstream.streams.DECLARED.storage=memory");
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void createStream(String name, String... subjects) {
        fixture.jetStream()
                .execute(connection -> connection
                        .jetStreamManagement()
                        .addStream(StreamConfiguration.builder()
                                .name(name)
                                .subjects(subjects)
                                .storageType(StorageType.Memory)
                                .build()));
    }

    private List<String> streams() {
        return fixture.jetStream()
                .execute(connection -> connection.jetStreamManagement().getStreamNames());
    }

    private List<String> subjects(String stream) {
        return fixture.jetStream()
                .execute(connection -> connection
                        .jetStreamManagement()
                        .getStreamInfo(stream)
                        .getConfiguration()
                        .getSubjects());
    }

    @Test
    void shouldUseTheStreamThatHasTheDestination() {
        // given
        createStream("SHOP", "shop.>");

        // when
        QueueChannel all = fixture.receive("shop.*", "all");
        QueueChannel one = fixture.receive("shop.paid", "one");
        fixture.send("shop.created").send(message("1"));
        fixture.send("shop.paid").send(message("2"));

        // then
        assertThat(List.of(next(all), next(all))).containsExactly("1", "2");
        assertThat(next(one)).isEqualTo("2");
        assertThat(streams()).doesNotContain("shop_created", "shop_paid", "shop_any");
    }

    @Test
    void shouldUseDeclaredStreams() {
        // when
        fixture.send("declared.one").send(message("1"));

        // then
        assertThat(streams()).contains("DECLARED").doesNotContain("declared_one");
    }

    @Test
    void shouldCreateAStreamForAllThatAWildcardReads() {
        // given
        QueueChannel input = fixture.receive("wild.>", "group");

        // when
        fixture.send("wild.one.two").send(message("1"));

        // then
        assertThat(next(input)).isEqualTo("1");
        assertThat(subjects("wild_all")).containsExactly("wild.>");
    }

    @Test
    void shouldReadSeveralDestinationsWithOneBinding() {
        // given
        consumer.setMultiplex(true);
        QueueChannel input = fixture.receive("multi.a, multi.b", "group", consumer);

        // when
        fixture.send("multi.a").send(message("a"));
        fixture.send("multi.b").send(message("b"));

        // then
        assertThat(List.of(next(input), next(input))).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void shouldCreateNothingIfToldSo() {
        // given
        consumer.getExtension().setProvision(Provision.NONE);
        producer.getExtension().setProvision(Provision.NONE);

        // then
        assertThatThrownBy(() -> fixture.receive("missing", "group", consumer))
                .isInstanceOf(ProvisioningException.class)
                .hasMessage("No stream has destination 'missing'; create one, or set provision to create (it is none)");
        assertThatThrownBy(() -> fixture.send("missing", producer).send(message("1")))
                .isInstanceOf(MessageHandlingException.class)
                .hasStackTraceContaining("no stream has this subject");
        assertThat(streams()).doesNotContain("missing");
    }

    @Test
    void shouldAddADestinationToAStreamOnlyIfToldSo() {
        // given
        createStream("GROWING", "growing.a");
        producer.getExtension().setStream("GROWING");

        // then
        assertThatThrownBy(() -> fixture.send("growing.b", producer))
                .hasMessage(
                        "Stream 'GROWING' has the subjects [growing.a], not destination 'growing.b'; add it, name another"
                                + " stream by the binding's property 'stream', or set provision to update");

        // when
        producer.getExtension().setProvision(Provision.UPDATE);
        fixture.send("growing.b", producer).send(message("1"));

        // then
        assertThat(subjects("GROWING")).containsExactly("growing.a", "growing.b");
    }

    @Test
    void shouldAskWhichStreamIsMeant() {
        // given
        createStream("LEFT", "both.left");
        createStream("RIGHT", "both.right");

        // then
        assertThatThrownBy(() -> fixture.receive("both.*", "group"))
                .hasMessageContaining("Destination 'both.*' is in several streams, [LEFT, RIGHT]; name one of them");
        consumer.getExtension().setStream("LEFT");
        fixture.receive("both.*", "group", consumer);
        consumer.getExtension().setStream("OTHER");
        assertThatThrownBy(() -> fixture.receive("both.left", "group", consumer))
                .hasMessageContaining("is in stream [LEFT], not in 'OTHER'");
    }

    @Test
    void shouldReadCopiesInAnotherStream() {
        // given
        createStream("ORIGIN", "origin");
        fixture.jetStream()
                .execute(connection -> connection
                        .jetStreamManagement()
                        .addStream(StreamConfiguration.builder()
                                .name("COPY")
                                .mirror(Mirror.builder().sourceName("ORIGIN").build())
                                .storageType(StorageType.Memory)
                                .build()));
        consumer.getExtension().setStream("COPY");
        consumer.getExtension().setProvision(Provision.NONE);

        // when
        fixture.send("origin").send(message("1"));

        // then
        assertThat(next(fixture.receive("origin", "group", consumer))).isEqualTo("1");
    }

    @Test
    void shouldCreateAStreamAgainThatIsGone() {
        // given
        QueueChannel input = fixture.receive("again", "group");
        fixture.jetStream()
                .execute(connection -> connection.jetStreamManagement().deleteStream("again"));

        // when
        await().until(() -> streams().contains("again"));
        fixture.send("again").send(message("1"));

        // then
        assertThat(next(input)).isEqualTo("1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            two words   | Destination 'two words' is not a valid subject
            a..b        | no token may be empty
            orders.*    | has wildcards; only input bindings
            orders.{id} | has placeholders, which only annotated
            """)
    void shouldRefuseDestinationsThatNobodyCanPublishTo(String destination, String reason) {
        assertThatThrownBy(() -> fixture.send(destination))
                .isInstanceOf(ProvisioningException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void shouldRefuseHeadersInPayloads() {
        // given
        consumer.setHeaderMode(HeaderMode.embeddedHeaders);

        // then
        assertThatThrownBy(() -> fixture.receive("embedded", "group", consumer))
                .hasMessageContaining("has header-mode embeddedHeaders, but NATS has headers of its own");
    }

    @Test
    void shouldWantAnInstanceIndexForPartitions() {
        // given
        consumer.setPartitioned(true);

        // then
        assertThatThrownBy(() -> fixture.receive("partitions", "group", consumer))
                .hasMessageContaining(
                        "is partitioned, but the instance index is -1; set spring.cloud.stream.instance-index");
    }
}
