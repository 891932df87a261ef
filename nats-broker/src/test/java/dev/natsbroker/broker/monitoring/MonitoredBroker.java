package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.NatsBrokerBuilder;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A broker with monitoring on a free port and a clock that stands still, and a browser to look at its pages. */
public final class MonitoredBroker implements AutoCloseable {
    static final Instant START = Instant.parse("2026-01-02T03:04:05.060708Z");

    private static final JsonMapper JSON = new JsonMapper();

    private final ManualClock clock = new ManualClock(START);
    private final LogLines log = new LogLines();
    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Await.LIMIT).build();
    private final NatsBroker broker;

    private MonitoredBroker(UnaryOperator<BrokerOptionsBuilder> change, Disk disk) {
        this(change, NatsBroker.builder().disk(disk));
    }

    MonitoredBroker(UnaryOperator<BrokerOptionsBuilder> change, NatsBrokerBuilder builder) {
        BrokerOptionsBuilder options =
                BrokerOptions.builder().host("127.0.0.1").port(0).monitor(monitor -> monitor.httpPort(-1));
        this.broker = builder.options(change.apply(options).build())
                .clock(clock)
                .log(log)
                .start();
    }

    public static MonitoredBroker start() {
        return start(UnaryOperator.identity());
    }

    public static MonitoredBroker start(UnaryOperator<BrokerOptionsBuilder> change) {
        return new MonitoredBroker(change, Disk.system());
    }

    /** With JetStream, whose folder this is, and one thread for streams. */
    public static MonitoredBroker startWithJetStream(Path folder) {
        return startWithJetStream(folder, UnaryOperator.identity());
    }

    public static MonitoredBroker startWithJetStream(Path folder, UnaryOperator<BrokerOptionsBuilder> change) {
        return startWithJetStream(folder, change, Disk.system());
    }

    public static MonitoredBroker startWithJetStream(
            Path folder, UnaryOperator<BrokerOptionsBuilder> change, Disk disk) {
        UnaryOperator<BrokerOptionsBuilder> jetStream = options -> options.serverName("S")
                .jetStream(js -> js.enabled(true)
                        .storeDirectory(folder)
                        .maxMemoryBytes(1 << 20)
                        .maxFileBytes(1 << 30)
                        .lanes(1));
        return new MonitoredBroker(options -> change.apply(jetStream.apply(options)), disk);
    }

    public NatsBroker broker() {
        return broker;
    }

    public BrokerView view() {
        return broker.view();
    }

    /** The clock, once the broker has finished what it began at the present time. */
    public ManualClock clock() {
        LoopTurns.await(broker);
        return clock;
    }

    public List<String> logLines() {
        return new ArrayList<>(log.lines);
    }

    public WireClient connect() {
        return connect("");
    }

    void connectRejected(String fields) {
        WireClient.connectRejected(broker.port(), fields);
    }

    public WireClient connect(String fields) {
        return WireClient.connect(broker.port(), fields);
    }

    public int monitorPort() {
        return Objects.requireNonNull(view().monitorAddress()).getPort();
    }

    public HttpResponse<String> get(String pathAndQuery) {
        return request("GET", pathAndQuery);
    }

    public HttpResponse<String> request(String method, String pathAndQuery) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + monitorPort() + pathAndQuery))
                .timeout(Await.LIMIT)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** The page as JSON; the answer must have status 200. */
    public JsonNode json(String pathAndQuery) {
        HttpResponse<String> response = get(pathAndQuery);
        if (response.statusCode() != 200) {
            throw new AssertionError(pathAndQuery + " gave " + response.statusCode() + " " + response.body());
        }
        return JSON.readTree(response.body());
    }

    public static Collection<String> fields(JsonNode object) {
        return List.copyOf(object.propertyNames());
    }

    @Override
    public void close() {
        broker.close();
    }

    private static final class LogLines implements ServerLog {
        private final ConcurrentLinkedQueue<String> lines = new ConcurrentLinkedQueue<>();

        @Override
        public void write(Level level, String text) {
            lines.add("[" + level.label() + "] " + text);
        }

        @Override
        public boolean isEnabled(Level level) {
            return level != Level.TRACE;
        }
    }
}
