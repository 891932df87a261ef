import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.JetStreamKeys;
import dev.natsbroker.broker.config.MqttKeys;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.disk.Disk;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Written for version 0.4.0. Never adapt it to a later one. */
public class Program {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    public static Map<String, Object> run(Path store) throws Exception {
        Map<String, Object> seen = new ConcurrentHashMap<>();
        Option<Long> sessions = MqttKeys.MAX_NEW_SESSIONS_PER_MINUTE;
        seen.put("default of max_sessions", BrokerOptions.defaults().get(MqttKeys.MAX_SESSIONS));
        BrokerOptions options = BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .set(JetStreamKeys.ENABLED, true)
                .set(JetStreamKeys.STORE_DIR, store)
                .set(JetStreamKeys.ELECTION_TIMEOUT, Duration.ofSeconds(3))
                .set(MqttKeys.HOST, "127.0.0.1")
                .set(MqttKeys.PORT, -1)
                .set(MqttKeys.JS_API_TIMEOUT, TIMEOUT)
                .set(sessions, 1L)
                .build();
        seen.put("the record has what was set", store.equals(options.jetStream().storeDirectory()));
        try (NatsBroker broker = NatsBroker.builder().options(options).disk(watchedDisk(seen)).start()) {
            seen.put("election_timeout", broker.options().get(JetStreamKeys.ELECTION_TIMEOUT));
            seen.put("first session accepted", isAccepted(broker, 'a'));
            seen.put("second session accepted", isAccepted(broker, 'b'));
            broker.reload(options.toBuilder().set(sessions, 5L).build());
            seen.put("accepted after a reload", isAccepted(broker, 'c'));
        }
        try {
            options.toBuilder().set(JetStreamKeys.ELECTION_TIMEOUT, Duration.ofHours(1));
        } catch (IllegalArgumentException e) {
            seen.put("rejected out of range", true);
        }
        return seen;
    }

    private static Disk watchedDisk(Map<String, Object> seen) {
        Disk disk = Disk.system();
        return (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
            if (method.getName().equals("attachmentId")) {
                seen.put("asked for the disk's attachment", true);
                return disk.attachmentId((Path) arguments[0]);
            }
            try {
                return method.invoke(disk, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    /** Connects with a session that is kept. */
    private static boolean isAccepted(NatsBroker broker, char clientId) throws Exception {
        try (Socket mqtt = new Socket(broker.host(), broker.mqttPort())) {
            mqtt.setSoTimeout((int) TIMEOUT.toMillis());
            mqtt.getOutputStream().write(new byte[] {0x10, 13, 0, 4, 'M', 'Q', 'T', 'T', 4, 0, 0, 0, 0, 1, (byte) clientId});
            return mqtt.getInputStream().readNBytes(4)[3] == 0;
        }
    }
}
