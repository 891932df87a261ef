import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.JetStreamKeys;
import dev.natsbroker.broker.config.MappingCheck;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Written for version 0.5.0. Never adapt it to a later one. */
public class Program {
    public static Map<String, Object> run(Path store) throws Exception {
        Map<String, Object> seen = new HashMap<>();
        BrokerOptions options = BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .set(JetStreamKeys.ENABLED, true)
                .set(JetStreamKeys.STORE_DIR, store)
                .build();
        try (NatsBroker broker = NatsBroker.builder().options(options).start()) {
            seen.put("leaders return by default", broker.options().get(JetStreamKeys.RETURN_LEADERS));
            broker.reload(options.toBuilder().set(JetStreamKeys.RETURN_LEADERS, false).build());
            seen.put("a reload turns that off", !broker.options().get(JetStreamKeys.RETURN_LEADERS));
        }
        BrokerOptions read = ConfigLoader.ofProcess(MappingCheck.NONE).loadText("jetstream { return_leaders: false }", options).options();
        seen.put("a file turns that off", !read.get(JetStreamKeys.RETURN_LEADERS));
        return seen;
    }
}
