package dev.natsbroker.bench.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.core.JetStreamOperations;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.PublishAck;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** nats-server ignores a producer's numbers, so the starter alone has to keep the order, and ids have to keep repeats out. */
@Tag("full")
@Tag("applications")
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

    /** A subscriber passes the messages on to the stream, and loses one of them, or its answer. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLearnWhetherAMessageWithoutAnAnswerIsStoredBeforeALaterOne(boolean isStored) throws Exception {
        // given
        Connection connection = connect(url);
        addStream(connection, "LOG", 1);
        Subscription in = connection.subscribe("in");
        connection.flush(LIMIT);
        JetStreamOperations jetStream = template(url);
        CompletableFuture<PublishAck> opening = jetStream.publishAsync("in", "0");
        passOn(connection, in.nextMessage(LIMIT), true);
        opening.join();

        // when
        CompletableFuture<PublishAck> unanswered = jetStream.publishAsync("in", "1");
        CompletableFuture<PublishAck> later = jetStream.publishAsync("in", "2");
        Message first = in.nextMessage(LIMIT);
        if (isStored) {
            passOn(connection, first, false);
        }
        passOn(connection, in.nextMessage(LIMIT), true);
        passOn(connection, in.nextMessage(LIMIT), true);

        // then
        if (isStored) {
            assertThat(unanswered.join().getSeqno()).isEqualTo(2);
        } else {
            assertThatThrownBy(unanswered::join).hasMessageContaining("a later message has been stored");
        }
        assertThat(connection
                        .jetStreamManagement()
                        .getStreamInfo("LOG")
                        .getStreamState()
                        .getLastSequence())
                .isEqualTo(later.join().getSeqno());
    }

    private static void passOn(Connection connection, Message message, boolean isAnswered) {
        connection.publish("LOG.a", isAnswered ? message.getReplyTo() : null, message.getHeaders(), message.getData());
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
