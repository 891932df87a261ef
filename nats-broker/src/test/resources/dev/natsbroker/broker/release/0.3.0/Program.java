import dev.natsbroker.broker.BrokerStartException;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.EncryptionOptions;
import dev.natsbroker.broker.config.StoreCipher;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.StreamConfiguration;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Written for version 0.3.0. Never adapt it to a later one. */
public class Program {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final byte[] MQTT_CONNECT = {0x10, 13, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 0, 0, 1, 'a'};

    public static Map<String, Object> run(Path store) throws Exception {
        Map<String, Object> seen = new ConcurrentHashMap<>();
        try (NatsBroker broker = NatsBroker.start(options(store, new EncryptionOptions("first", null, null)));
                Connection nats = connect(broker)) {
            nats.jetStreamManagement().addStream(StreamConfiguration.builder().name("ORDERS").subjects("orders").build());
            nats.request("orders", null, TIMEOUT);
        }
        BrokerOptions options = options(store, new EncryptionOptions("second", "first", StoreCipher.CHACHA));
        try (NatsBroker broker = NatsBroker.builder().options(options).disk(watchedDisk(seen)).start()) {
            broker.reload(options.toBuilder().limits(limits -> limits.maxPayloadBytes(2048)).build());
            read(broker, seen);
        }
        try {
            NatsBroker.start(options(store, EncryptionOptions.NONE)).close();
        } catch (BrokerStartException e) {
            seen.put("rejected without the key", true);
        }
        return seen;
    }

    private static BrokerOptions options(Path store, EncryptionOptions encryption) {
        return BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(store).encryption(encryption))
                .mqtt(mqtt -> mqtt.host("127.0.0.1").port(-1).jsApiTimeout(TIMEOUT))
                .webSocket(webSocket -> webSocket.host("127.0.0.1").port(-1).noTls(true))
                .build();
    }

    private static Disk watchedDisk(Map<String, Object> seen) {
        Disk disk = Disk.system();
        return (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
            seen.put("used its disk", true);
            try {
                return method.invoke(disk, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private static void read(NatsBroker broker, Map<String, Object> seen) throws Exception {
        try (Connection nats = connect(broker);
                Socket mqtt = new Socket(broker.host(), broker.mqttPort())) {
            seen.put("stored before the change of key", nats.jetStreamManagement().getStreamInfo("ORDERS").getStreamState().getMsgCount());
            seen.put("max_payload after a reload", nats.getMaxPayload());
            mqtt.setSoTimeout((int) TIMEOUT.toMillis());
            mqtt.getOutputStream().write(MQTT_CONNECT);
            seen.put("MQTT return code", (int) mqtt.getInputStream().readNBytes(4)[3]);
        }
        seen.put("WebSocket scheme", broker.webSocketUri().getScheme());
        seen.put("problems", JetStreamProblems.describe(broker.view().jetStream()));
    }

    private static Connection connect(NatsBroker broker) throws Exception {
        return Nats.connect(Options.builder().server(broker.clientUri().toString()).connectionTimeout(TIMEOUT).build());
    }
}
