package dev.natsbroker.bench.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** nats-server ignores a producer's numbers, so the starter alone has to keep the order, and ids have to keep repeats out. */
@Tag("full")
@EnabledIfSystemProperty(named = "test.nats-server", matches = ".+")
class ProducerOnNatsServerTest extends ProducerFixture {
    private NodeProcess server;
    private Cable cable;
    private String url;

    @BeforeEach
    void startServer() throws IOException {
        int port = reservePort();
        ProcessBuilder program = new ProcessBuilder(
                System.getProperty("test.nats-server"), "-a=127.0.0.1", "-p=" + port, "-js", "-sd=" + folder);
        server = killLater(new NodeProcess(folder.resolve("log"), program));
        cable = closeLater(new Cable(port));
        url = "nats://127.0.0.1:" + port;
    }

    @ParameterizedTest(name = "one message in {0} has a key")
    @CsvSource({"1000000, 5000", "1, 500"})
    void shouldStoreEachCallOnceAndInOrderThroughCutsAndAKill(int keyEvery, int burst) throws Exception {
        // given
        addStream(connect(url), "LOG", 1);
        Calls calls = Calls.async(template(cable.url()), "LOG", 100, keyEvery);

        // when
        calls.publishThrough(cable::cut, burst);
        calls.publishThrough(cable::cut, burst);
        calls.publish(burst);
        server.kill();
        server.start();
        calls.publish(burst);
        calls.awaitAll();

        // then
        Connection reader = connect(url);
        calls.assertEqualTo(reader, "LOG");
        assertThat(reader.jetStreamManagement()
                        .getLastMessage("LOG", "LOG.1")
                        .getHeaders()
                        .keySet())
                .contains("Nats-Msg-Id");
    }
}
