import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.JetStreamInterceptor;
import dev.natsbroker.broker.jetstream.info.ApiStats;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.LoopCounters;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.MonitoringServer;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.monitoring.meters.BrokerMeters;
import dev.natsbroker.broker.monitoring.pages.MonitoringPages;
import dev.natsbroker.broker.runtime.Slf4jLog;
import dev.natsbroker.broker.runtime.SyslogConnection;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.Closeable;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Written for version 0.2.0. Never adapt it to a later one. */
public class Program {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    public static Map<String, Object> run(Path store) throws Exception {
        Map<String, Object> seen = new ConcurrentHashMap<>();
        BrokerOptions base = BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .jetStream(jetStream -> jetStream.lanes(1))
                .engine(engine -> engine.eventLoops(2))
                .build();
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("jetstream { store_dir: '" + store + "' }", base)
                .options();
        JetStreamInterceptor interceptor = new JetStreamInterceptor() {
            @Override
            public LaneReceiver receiver(LaneReceiver receiver) {
                seen.put("intercepted", true);
                return JetStreamInterceptor.NONE.receiver(receiver);
            }
        };
        try (NatsBroker broker = NatsBroker.builder().options(options).intercept(interceptor).start();
                Connection nats = Nats.connect(Options.builder()
                        .server(broker.clientUri().toString())
                        .connectionTimeout(TIMEOUT)
                        .build())) {
            nats.request("$JS.API.STREAM.NAMES", null, TIMEOUT);
            nats.flush(TIMEOUT);
            readClients(broker.view(), seen);
            readJetStream(broker.view().jetStream(), seen);
            monitor(broker.view(), seen);
        }
        closeSyslog(seen);
        return seen;
    }

    private static void readClients(BrokerView view, Map<String, Object> seen) {
        seen.put("connections", view.clients().openCount());
        seen.put("has accounts", !view.accounts().all().isEmpty());
        List<Integer> loops = new ArrayList<>();
        long messages = 0;
        for (LoopContext loop : view.loops()) {
            LoopCounters counters = loop.counters();
            loops.add(loop.index());
            messages += counters.inMessages();
        }
        seen.put("loops", loops);
        seen.put("counted messages", messages > 0);
    }

    private static void readJetStream(JetStreamView view, Map<String, Object> seen) {
        ApiStats api = view.api();
        JetStream engine = view.engine();
        if (!new ApiStats(api.level(), api.total(), api.errors(), api.inflight()).equals(api)) {
            throw new IllegalStateException("A copy differs from " + api);
        }
        seen.put("API requests", api.total());
        seen.put("API errors of the account", view.api("$G").errors());
        seen.put("lanes", engine.laneCount());
        seen.put("failed", engine.hasFailed());
        seen.put("problems", JetStreamProblems.describe(view));
    }

    private static void monitor(BrokerView view, Map<String, Object> seen) throws Exception {
        try (BrokerMeters meters = new BrokerMeters(view)) {
            MeterRegistry registry = new SimpleMeterRegistry();
            meters.bindTo(registry);
            seen.put("metered connections", registry.get("nats.broker.connections").gauge().value());
        }
        MonitoringPages pages = new MonitoringPages(view, new Slf4jLog(), "/");
        seen.put("has /varz", pages.has("/varz"));
        seen.put("/healthz", pages.render("/healthz", "").status());
        try (MonitoringServer server = MonitoringServer.start(view, new Slf4jLog(), MonitoringPages::new)) {
            URI health = URI.create("http://127.0.0.1:" + server.address().getPort() + "/healthz");
            HttpURLConnection http = (HttpURLConnection) health.toURL().openConnection();
            seen.put("/healthz over HTTP", http.getResponseCode());
            http.disconnect();
        }
    }

    private static void closeSyslog(Map<String, Object> seen) throws Exception {
        Closeable syslog = new SyslogConnection() {
            @Override
            public void send(byte[] message) {}

            @Override
            public void close() {
                seen.put("syslog closed", true);
            }
        };
        syslog.close();
    }
}
