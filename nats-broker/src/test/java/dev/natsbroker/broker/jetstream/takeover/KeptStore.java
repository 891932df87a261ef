package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.conformance.ReferenceServer;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SmallFiles;
import dev.natsbroker.broker.json.GoJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * A store that nats-server wrote for a {@link History}, with what it served before its stop. To record one, run this class with
 * {@code -Dtest.nats-server}; the arguments are an empty directory, the ZIP file, {@code stopped} or {@code killed}, and the keys of the
 * {@code jetstream} block for each run of the server.
 *
 * @param files by their path below the store directory, which also has an archive of {@code ORDERS}
 */
public record KeptStore(Map<String, byte[]> files, Map<String, String> served) {
    public static final String ARCHIVE = "orders.archive";

    private static final String SERVED = "served.json";

    public static KeptStore named(String name) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        try (ZipInputStream zip =
                new ZipInputStream(Objects.requireNonNull(KeptStore.class.getResourceAsStream(name + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), zip.readAllBytes());
            }
        }
        Map<String, String> served = new TreeMap<>();
        GoJson.tree(files.remove(SERVED)).forEachEntry((asset, text) -> served.put(asset, text.asString()));
        return new KeptStore(files, served);
    }

    /** How many messages nats-server served of a stream. */
    public long messagesOf(String stream) {
        return served.keySet().stream()
                .filter(asset -> asset.matches(stream + " \\d+"))
                .count();
    }

    public void writeTo(Disk disk, Path store) throws IOException {
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Path path = store.resolve(file.getKey());
            Folders.make(disk, path.getParent());
            SmallFiles.replaceDurably(disk, path, ".tmp", ByteBuffer.wrap(file.getValue()));
        }
    }

    public static void main(String[] arguments) throws Exception {
        History history = new History(1, 1);
        try (Deployment deployment = new Deployment(Path.of(arguments[0]))) {
            Path store = deployment.store("S");
            Map<String, byte[]> files = new TreeMap<>();
            Map<String, String> served = new TreeMap<>();
            for (int run = 3; run < arguments.length; run++) {
                ReferenceServer server = deployment.encrypted(arguments[run]).startReference("S");
                if (run == 3) {
                    history.create(server.port());
                }
                // nats-server 2.15.1 does not serve its consumers after a rotation.
                if (!arguments[run].contains("prev_key")) {
                    history.play(server.port(), 320 / (arguments.length - 3));
                    try (AccountClient client = AccountClient.of(server.port(), "a")) {
                        files.put(ARCHIVE, client.backUp("ORDERS"));
                    }
                }
                served.keySet().removeIf(asset -> !asset.contains("."));
                served.putAll(AccountClient.describeAll(server.port()));
                deployment.stop(server, run == arguments.length - 1 && arguments[2].equals("killed"));
            }
            for (Path file : Folders.files(Disk.system(), store)) {
                files.put(store.relativize(file).toString(), Files.readAllBytes(file));
            }
            files.put(SERVED, GoJson.indented(served));
            zip(files, Path.of(arguments[1]));
        }
    }

    private static void zip(Map<String, byte[]> files, Path target) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(target))) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue());
            }
        }
    }
}
