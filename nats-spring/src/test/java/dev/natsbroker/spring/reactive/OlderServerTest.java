package dev.natsbroker.spring.reactive;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.Options;
import io.nats.client.impl.SocketDataPort;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Before 2.10.16, nats-server counts a redelivery that does not fit the bytes of a pull request as made. */
@Tag("full")
class OlderServerTest {

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final Sources sources = new Sources(nats);
    private final DefaultNatsConnectionFactory connections = new DefaultNatsConnectionFactory(
            "older",
            () -> new Options.Builder(nats.options())
                    .dataPortType(OlderVersion.class.getName())
                    .build(),
            BrokerFixture.SETTINGS);

    /** Changes the version in the server's INFO. */
    public static final class OlderVersion extends SocketDataPort {
        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int count = super.read(buffer, offset, length);
            byte[] changed = new String(buffer, offset, Math.max(0, count), ISO_8859_1)
                    .replaceFirst("(\"version\":\"2\\.)\\d\\d", "$110")
                    .getBytes(ISO_8859_1);
            System.arraycopy(changed, 0, buffer, offset, changed.length);
            return count;
        }
    }

    @AfterEach
    void close() throws Exception {
        connections.destroy();
        sources.close();
        sources.deleteAll();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPullWithoutAByteLimit(boolean isPartitioned) throws Exception {
        // given
        Sources.Jobs jobs = sources.jobs(isPartitioned);
        Queue<String> pulls = new ConcurrentLinkedQueue<>();
        Connection observer = nats.connect();
        observer.createDispatcher(pull -> pulls.add(new String(pull.getData(), ISO_8859_1)))
                .subscribe("$JS.API.CONSUMER.MSG.NEXT.>");
        observer.flush(LIMIT);

        // when
        CompletableFuture<?> done = new ReactiveJetStreamTemplate(connections, new PayloadConverters())
                .consume(jobs.stream(), "worker", byte[].class)
                .take(8)
                .concatMap(ReactiveDelivery::ack)
                .then()
                .toFuture();
        await().until(() -> !pulls.isEmpty());
        IntStream.range(0, 8).forEach(key -> jobs.publish(key, new byte[key % 2 == 0 ? 1 : 900_000]));

        // then
        assertThat(done).succeedsWithin(LIMIT);
        assertThat(pulls).noneMatch(pull -> pull.matches(".*\"max_bytes\":[1-9].*"));
    }
}
