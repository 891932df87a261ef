import dev.natsbroker.broker.runtime.FairExecutor;
import dev.natsbroker.broker.runtime.FairQueue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Written for version 0.7.0. Never adapt it to a later one. */
public class Program {
    public static Map<String, Object> run(Path store) {
        Map<String, Object> seen = new HashMap<>();
        FairQueue<String> queue = new FairQueue<>();
        queue.add(List.of("a"), "a1");
        queue.add(List.of("a"), "a2");
        queue.add(List.of("b"), "b1");
        seen.put("owners take turns", "a1".equals(queue.poll()) && "b1".equals(queue.poll()));
        queue.remove(List.of("a"), "a2");
        seen.put("a removed element is gone", queue.isEmpty());

        List<Runnable> turns = new ArrayList<>();
        List<String> ran = new ArrayList<>();
        FairExecutor executor = new FairExecutor(turns::add);
        executor.of("a").execute(() -> ran.add("a1"));
        executor.of("a").execute(() -> ran.add("a2"));
        executor.execute(() -> ran.add("server"));
        turns.forEach(Runnable::run);
        seen.put("accounts take turns with the server", ran.equals(List.of("a1", "server", "a2")));
        return seen;
    }
}
