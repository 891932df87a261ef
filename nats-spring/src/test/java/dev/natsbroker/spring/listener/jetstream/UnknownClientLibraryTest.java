package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.client.ClientLibrary;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** With a jnats that the starter does not know, everything works through the public API. */
class UnknownClientLibraryTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final ClientLibrary.Assumption unknown = ClientLibrary.assume("3.0.0");
    private final DefaultNatsConnectionFactory connections =
            new DefaultNatsConnectionFactory("plain", nats::options, BrokerFixture.SETTINGS);

    @AfterEach
    void disconnect() {
        unknown.close();
        connections.destroy();
    }

    @Test
    void shouldPublishAndConsumeWithoutItsInternals() throws Exception {
        // given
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
        assertThat(handled)
                .doesNotHaveAnyElementsOfTypes(PackedMessage.class)
                .map(JetStreamFixture::text)
                .isEqualTo(payloads);
        Options options = connections.getConnection().getOptions();
        assertThat(options.getDataPortType()).isEqualTo(Options.DEFAULT_DATA_PORT_TYPE);
        assertThat(options.getReaderExecutor()).isNotInstanceOf(ReaderWatch.class);
        assertThat(log.lines()).filteredOn(line -> line.contains("jnats 3.0.0")).hasSize(1);
    }
}
