import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.runtime.HeapBudget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Written for version 0.6.0. Never adapt it to a later one. */
public class Program {
    public static Map<String, Object> run(Path store) throws Exception {
        Map<String, Object> seen = new HashMap<>();
        HeapBudget budget = new HeapBudget(1L << 30);
        HeapBudget.Share share = budget.newShare();
        seen.put("a budget admits a little", share.admits(1024));
        share.add(1024);
        seen.put("it counts what a share holds", share.held() == 1024 && budget.total() == 1024);
        seen.put("it refuses the whole heap", !share.admits(1L << 30));

        Path folder = Files.createDirectories(store.resolve("folder"));
        Files.writeString(folder.resolve("file"), "text");
        seen.put("a name for trash is recognized", Folders.isTrash(Folders.unusedTrash(Disk.system(), folder, "old")));
        Folders.vacate(Disk.system(), folder);
        seen.put("a vacated folder is gone", !Files.exists(folder));
        return seen;
    }
}
