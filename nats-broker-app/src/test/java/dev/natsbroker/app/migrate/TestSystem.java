package dev.natsbroker.app.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/** A JetStream server on loopback with a client. JSON in its arguments has single quotes. */
final class TestSystem {

    static final Duration LIMIT = Duration.ofSeconds(60);

    final String url;
    final Connection connection;
    final ApiClient api;
    private final Runnable stop;

    private TestSystem(int port, Runnable stop) throws Exception {
        this.url = "nats://127.0.0.1:" + port;
        this.stop = stop;
        this.connection =
                Nats.connect(Options.builder().server(url).noReconnect().build());
        this.api = new ApiClient(url, connection, "$JS.API.");
    }

    static TestSystem ours(Path store) throws Exception {
        NatsBroker broker = broker(store, "");
        return new TestSystem(broker.port(), broker::close);
    }

    static NatsBroker broker(Path store, String more) {
        String text = "listen: '127.0.0.1:-1'\njetstream { store_dir: '%s', domain: D }\n%s".formatted(store, more);
        return NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(text, BrokerOptions.builder().build())
                .options());
    }

    static TestSystem reference(String executable, Path store) throws Exception {
        Path log = Files.createDirectories(store).resolve("log");
        Process process = new ProcessBuilder(executable, "-js", "-a", "127.0.0.1", "-p", "-1", "-sd", store.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        await(() -> Files.readString(log).contains("Server is ready"));
        Matcher port = Pattern.compile("client connections on \\S+:(\\d+)").matcher(Files.readString(log));
        assertThat(port.find()).isTrue();
        return new TestSystem(
                Integer.parseInt(port.group(1)),
                () -> process.destroyForcibly().onExit().join());
    }

    static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(10))
                .pollInSameThread()
                .until(condition);
    }

    JsonNode call(String request, String json) {
        return api.call(request, ApiClient.JSON.readTree(json.replace('\'', '"')));
    }

    /** Creates a stream of the subjects below its name; {@code more} is empty or begins with a comma. */
    void stream(String name, String more) {
        call("STREAM.CREATE." + name, "{'name':'%s','subjects':['%s.>']%s}".formatted(name, name, more));
    }

    void consumer(String stream, String name, String more) {
        call(
                "CONSUMER.DURABLE.CREATE." + stream + '.' + name,
                "{'stream_name':'%s','config':{'durable_name':'%s','ack_policy':'explicit'%s}}"
                        .formatted(stream, name, more));
    }

    /** Publishes a message whose id is its payload; returns its sequence, or 0 if no stream takes it. */
    long publish(String subject, String id) {
        Message ack = api.request(
                        subject,
                        new Headers().put("Nats-Msg-Id", id).add("X", "1", "2"),
                        id.getBytes(StandardCharsets.UTF_8),
                        LIMIT)
                .join();
        return ack == null
                ? 0
                : ApiClient.JSON.readTree(ack.getData()).path("seq").asLong(0);
    }

    void fill(String subject, int count) {
        IntStream.rangeClosed(1, count)
                .forEach(i -> assertThat(publish(subject, subject + i)).isPositive());
    }

    Message next(String stream, String consumer) throws InterruptedException {
        Subscription inbox = connection.subscribe(connection.createInbox());
        connection.publish("$JS.API.CONSUMER.MSG.NEXT." + stream + '.' + consumer, inbox.getSubject(), new byte[0]);
        return Objects.requireNonNull(inbox.nextMessage(LIMIT));
    }

    StreamDetails info(String stream) {
        return api.info(stream, false);
    }

    /** All messages as the server returns them, with sequences, times and header blocks. */
    List<JsonNode> messages(String stream) {
        List<JsonNode> messages = new ArrayList<>();
        long sequence = 0;
        for (long left = info(stream).messages(); left > 0; left--) {
            JsonNode message = call("STREAM.MSG.GET." + stream, "{'seq':%d,'next_by_subj':'>'}".formatted(sequence + 1))
                    .path("message");
            messages.add(message);
            sequence = message.path("seq").asLong();
        }
        return messages;
    }

    void close() throws InterruptedException {
        try {
            connection.close();
        } finally {
            stop.run();
        }
    }
}
