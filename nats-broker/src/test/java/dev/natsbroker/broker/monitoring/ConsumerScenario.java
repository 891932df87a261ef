package dev.natsbroker.broker.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** A monitored broker with a client that works on the stream S and its consumer C. JSON is written with single quotes. */
final class ConsumerScenario implements AutoCloseable {

    private static final String HEADERS = ",\"headers\":true";

    /** The client answers none, however far the clock moves. */
    private static final UnaryOperator<BrokerOptionsBuilder> NO_PINGS = options -> options.ping(Duration.ofDays(30), 2);

    private final Path folder;
    private MonitoredBroker broker;
    private WireClient client;

    ConsumerScenario(Path folder, Disk disk) {
        this.folder = folder;
        this.broker = MonitoredBroker.startWithJetStream(folder, NO_PINGS, disk);
        this.client = broker.connect(HEADERS);
    }

    MonitoredBroker broker() {
        return broker;
    }

    WireClient client() {
        return client;
    }

    void restartOn(Disk disk) {
        close();
        broker = MonitoredBroker.startWithJetStream(folder, NO_PINGS, disk);
        client = broker.connect(HEADERS);
    }

    JsonNode ask(String subject, String body) {
        return GoJson.tree(client.request(subject, body.replace('\'', '"')).getBytes(StandardCharsets.UTF_8));
    }

    JsonNode api(String request, String body) {
        JsonNode answer = ask("$JS.API." + request, body);
        assertThat(answer.has("error")).as("%s", answer).isFalse();
        return answer;
    }

    /** Creates a stream that takes its name, and the subjects below it, unless it copies another. */
    void stream(String name, String more) {
        api("STREAM.CREATE." + name, configOf(name, more));
    }

    void update(String name, String more) {
        api("STREAM.UPDATE." + name, configOf(name, more));
    }

    private static String configOf(String name, String more) {
        String subjects = more.contains("'mirror'") ? "" : ",'subjects':['%1$s','%1$s.>']".formatted(name);
        return "{'name':'" + name + "'" + subjects + more + "}";
    }

    /** Creates or updates a consumer with explicit acks, unless {@code more} says otherwise. */
    void consumer(String stream, String name, String more) {
        String acks = more.contains("ack_policy") ? "" : ",'ack_policy':'explicit'";
        api(
                "CONSUMER.CREATE." + stream + '.' + name,
                "{'stream_name':'" + stream + "','config':{'durable_name':'" + name + "'" + acks + more + "}}");
    }

    void consumer(String more) {
        consumer("S", "C", more);
    }

    void jobs(int count, String consumer) {
        stream("S", "");
        consumer(consumer);
        publish("S", count);
    }

    void publish(String subject, int count) {
        IntStream.range(0, count).forEach(i -> client.request(subject, "x"));
    }

    void publishWith(String subject, String header) {
        String block = "NATS/1.0\r\n" + header + "\r\n\r\n";
        client.send("HPUB %s %d %d\r\n%sx\r\n".formatted(subject, block.length(), block.length() + 1, block));
    }

    void take() {
        client.request("$JS.API.CONSUMER.MSG.NEXT.S.C", "1");
    }

    /** Answers the latest delivery of a message. */
    void answer(int job, String ack) {
        long deliveries =
                api("CONSUMER.INFO.S.C", "").at("/delivered/consumer_seq").asLong();
        client.request("$JS.ACK.S.C.1." + job + '.' + deliveries + ".0.0", ack);
    }

    void work(int first, int last, String ack) {
        for (int job = first; job <= last; job++) {
            take();
            answer(job, ack);
        }
    }

    void pass(int seconds) {
        broker.clock().advance(Duration.ofSeconds(seconds));
    }

    /** Moves the clock in steps until the stream has this last sequence. */
    void awaitLast(String stream, long sequence) {
        Await.until("message " + sequence + " of " + stream, () -> {
            pass(1);
            return api("STREAM.INFO." + stream, "").at("/state/last_seq").asLong() == sequence;
        });
    }

    /** Such as {@code max_msgs 3, purge 1}. */
    String missed(String stream, String consumer) {
        JsonNode info = api("CONSUMER.INFO." + stream + '.' + consumer, "");
        assertThat(info.path("missed")
                        .valueStream()
                        .mapToLong(each -> each.path("count").asLong())
                        .sum())
                .isEqualTo(info.path("num_missed").asLong(0));
        return info.path("missed")
                .valueStream()
                .map(each -> each.path("cause").asString() + ' ' + each.path("count"))
                .collect(Collectors.joining(", "));
    }

    String missed() {
        return missed("S", "C");
    }

    /** Waits for exactly these findings, and returns the first. */
    JsonNode expect(String... kinds) {
        return Await.success(() -> "the findings " + List.of(kinds), () -> {
            JsonNode page = broker.json("/findingsz");
            List<String> found = page.path("findings")
                    .valueStream()
                    .map(each -> each.path("severity").asString()
                            + ' '
                            + each.path("kind").asString())
                    .toList();
            if (!found.equals(List.of(kinds))) {
                throw new IllegalStateException(page.toString());
            }
            return page.path("findings").path(0);
        });
    }

    /** Waits for exactly these findings, of which the first has this in its remedy. */
    void expectRemedy(String remedy, String... kinds) {
        assertThat(expect(kinds).path("remedy").asString()).contains(remedy);
    }

    void expectHealthy() {
        expect();
    }

    @Override
    public void close() {
        client.close();
        broker.close();
    }
}
