package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.JetStreamNotEnabledException;
import dev.natsbroker.spring.core.StreamNotFoundException;
import dev.natsbroker.spring.listener.jetstream.consumer.ClaimedMethods;
import dev.natsbroker.spring.listener.jetstream.consumer.ConsumerProvisioner;
import dev.natsbroker.spring.listener.jetstream.partition.StreamFinder;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.TopologyException;
import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.DeliverPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConsumerProvisionerTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private StreamFinder finder(Connection connection, StreamDefinitions streams) {
        return new StreamFinder(connection, fixture.stream(), streams::find, JetStreamOptions.defaultOptions());
    }

    private ConsumerInfo provision(ConsumerSettings.Builder settings) {
        return new ConsumerProvisioner(
                        fixture.connection(),
                        settings.build().declared(AckPolicy.Explicit),
                        JetStreamOptions.defaultOptions(),
                        null,
                        null,
                        1,
                        ClaimedMethods.NONE)
                .consumer();
    }

    /** Without the fixture's ack wait: what is not set is left as the server has it. */
    private ConsumerSettings.Builder consumerSettings() {
        return ConsumerSettings.builder(fixture.stream(), fixture.consumer());
    }

    @Test
    void shouldCreateADeclaredStreamOnly() {
        // given
        StreamFinder undeclared = finder(fixture.connection(), StreamDefinitions.NONE);
        StreamFinder declared = finder(
                fixture.connection(), name -> name.equals(fixture.stream()) ? fixture.streamConfiguration() : null);

        // then
        assertThatThrownBy(undeclared::find)
                .isInstanceOfSatisfying(StreamNotFoundException.class, e -> {
                    assertThat(e.getStream()).isEqualTo(fixture.stream());
                    assertThat(e.getErrorCode()).isEqualTo(10059);
                })
                .hasMessageContaining("does not exist, and the application does not declare it");
        assertThat(declared.find().plain().getConfiguration().getSubjects()).containsExactly(fixture.subject(">"));
        assertThat(undeclared.find().plain()).isNotNull();
    }

    @ParameterizedTest
    @EnumSource(
            value = Provision.class,
            names = {"NONE", "VALIDATE"})
    void shouldNotCreateAConsumerUnlessTold(Provision provision) throws Exception {
        // given
        fixture.createStream();

        // then
        assertThatThrownBy(() -> provision(consumerSettings().provision(provision)))
                .isInstanceOf(TopologyException.class)
                .hasMessageContaining("does not exist; create it, or set the listener's provision to create")
                .hasMessageContaining("it is " + provision.name().toLowerCase(Locale.ROOT));
    }

    @Test
    void shouldNameEachDifference() throws Exception {
        // given
        existing();

        // then
        assertThatThrownBy(() -> provision(consumerSettings()
                        .filterSubjects(fixture.subject("b"))
                        .deliverPolicy(DeliverPolicy.New)
                        .maxAckPending(20)
                        .ackWait(Duration.ofSeconds(5))))
                .isInstanceOfSatisfying(
                        TopologyException.class,
                        e -> assertThat(e.getDifferences())
                                .extracting(difference ->
                                        List.of(difference.field(), difference.existing(), difference.wanted()))
                                .containsExactly(
                                        List.of(
                                                "filter_subjects",
                                                "[" + fixture.subject("a") + "]",
                                                "[" + fixture.subject("b") + "]"),
                                        List.of("deliver_policy", "all", "new"),
                                        List.of("max_ack_pending", "10", "20")))
                .hasMessageContaining("max_ack_pending is 10, expected 20")
                .hasMessageContaining("set the listener's provision to update");
    }

    private void existing() throws Exception {
        fixture.createStream();
        fixture.management()
                .createConsumer(
                        fixture.stream(),
                        ConsumerConfiguration.builder()
                                .durable(fixture.consumer())
                                .ackPolicy(AckPolicy.Explicit)
                                .filterSubject(fixture.subject("a"))
                                .ackWait(Duration.ofSeconds(5))
                                .maxAckPending(10)
                                .build());
    }

    @Test
    void shouldTakeAConsumerThatFitsOrAsItIs() throws Exception {
        // given
        existing();

        // then
        assertThat(provision(consumerSettings()
                        .filterSubjects(fixture.subject("a"))
                        .maxAckPending(10)
                        .provision(Provision.VALIDATE)))
                .isNotNull();
        assertThat(provision(consumerSettings().maxAckPending(99).provision(Provision.NONE)))
                .isNotNull();
    }

    @Test
    void shouldUpdateWhatTheServerAllows() throws Exception {
        // given
        existing();

        // when
        ConsumerConfiguration updated = provision(consumerSettings()
                        .filterSubjects(fixture.subject("b"))
                        .maxAckPending(20)
                        .provision(Provision.UPDATE))
                .getConsumerConfiguration();

        // then
        assertThat(updated.getMaxAckPending()).isEqualTo(20);
        assertThat(updated.getFilterSubjects()).containsExactly(fixture.subject("a"), fixture.subject("b"));
        assertThat(updated.getAckWait()).isEqualTo(Duration.ofSeconds(5));
        assertThatThrownBy(() -> provision(consumerSettings()
                        .filterSubjects(fixture.subject("b"))
                        .deliverPolicy(DeliverPolicy.New)
                        .provision(Provision.UPDATE)))
                .isInstanceOf(TopologyException.class)
                .hasMessageContaining("deliver_policy is all, expected new")
                .hasMessageContaining("the server refused to update it")
                .hasMessageContaining("delete it to have it created again");
    }

    @Test
    void shouldSeeThatAConsumerIsOfTheOtherMode() throws Exception {
        // given
        existing();

        // then
        assertThatThrownBy(() -> provision(
                        consumerSettings().filterSubjects(fixture.subject("a")).mode(DeliveryMode.PUSH)))
                .hasMessageContaining("mode is pull, expected push");
    }

    @Test
    @SuppressWarnings("try")
    void shouldSayThatThereIsNoJetStream() throws Exception {
        // given
        try (NatsBroker broker = NatsBroker.start(
                        BrokerOptions.builder().host("127.0.0.1").port(0).build());
                Connection connection = Nats.connect(Options.builder()
                        .server(broker.clientUri().toString())
                        .connectionTimeout(LIMIT)
                        .build())) {
            StreamFinder finder = finder(connection, StreamDefinitions.NONE);

            // then
            assertThatThrownBy(finder::find)
                    .isInstanceOf(JetStreamNotEnabledException.class)
                    .hasMessageContaining("JetStream");
        }
    }
}
