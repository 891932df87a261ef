package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.client.ClientLibrary;
import dev.natsbroker.spring.client.ClientLibrary.Feature;
import dev.natsbroker.spring.client.ReaderWatch;
import dev.natsbroker.spring.client.pull.PackedMessage;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Message;
import io.nats.client.Options;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A feature whose check of jnats fails is replaced by the public API, and the others stay. */
class UnknownClientLibraryTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private ClientLibrary.Assumption unknown = () -> {};
    private final DefaultNatsConnectionFactory connections =
            new DefaultNatsConnectionFactory("plain", nats::options, BrokerFixture.SETTINGS);

    @AfterEach
    void disconnect() {
        unknown.close();
        connections.destroy();
    }

    static Stream<List<Feature>> brokenFeatures() {
        return Stream.concat(
                Stream.of(List.of(), List.of(Feature.values())),
                Stream.of(Feature.values()).map(List::of));
    }

    @ParameterizedTest
    @MethodSource("brokenFeatures")
    void shouldPublishAndConsumeWithoutItsInternals(List<Feature> broken) throws Exception {
        // given
        unknown = ClientLibrary.assumeBroken(broken.toArray(Feature[]::new));
        fixture.createStream();
        JetStreamTemplate template = new JetStreamTemplate(connections, new PayloadConverters());
        List<String> payloads =
                IntStream.range(0, 300).mapToObj(Integer::toString).toList();
        List<Message> handled = new CopyOnWriteArrayList<>();

        // when
        assertThat(CompletableFuture.allOf(payloads.stream()
                        .map(payload -> template.publishAsync(fixture.subject("a"), payload))
                        .toArray(CompletableFuture<?>[]::new)))
                .succeedsWithin(LIMIT);
        JetStreamListenerContainer listener = fixture.container(
                connections, fixture.consumerSettings(), fixture.settings(), (message, ack) -> handled.add(message));
        listener.start();

        // then
        fixture.awaitAllAcknowledged(payloads.size());
        listener.stop();
        assertThat(handled.stream().noneMatch(PackedMessage.class::isInstance))
                .isEqualTo(broken.contains(Feature.PACKED_DELIVERIES));
        assertThat(handled).map(JetStreamFixture::text).isEqualTo(payloads);
        Options options = connections.getConnection().getOptions();
        assertThat(options.getDataPortType().equals(Options.DEFAULT_DATA_PORT_TYPE))
                .isEqualTo(broken.contains(Feature.SOCKET_FILTERS));
        assertThat(options.getReaderExecutor() instanceof ReaderWatch)
                .isNotEqualTo(broken.contains(Feature.READER_WATCH));
        // Without the filters, packed publishes are not even checked.
        assertThat(log.lines())
                .filteredOn(line -> line.contains("as the starter expects"))
                .hasSize(Math.min(broken.size(), Feature.values().length - 1));
    }
}
