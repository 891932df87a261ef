package dev.natsbroker.spring.release;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.spring.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.springframework.util.FileSystemUtils;

/** A broker whose store is saved as, or comes from, {@code store-VERSION.zip} in a module's test resources. Owned by one thread. */
public final class RecordedStore implements AutoCloseable {
    private final Path folder;
    private final NatsBroker broker;

    private RecordedStore(Path folder) {
        this.folder = folder;
        this.broker = NatsBroker.builder()
                .options(BrokerOptions.builder()
                        .host("127.0.0.1")
                        .port(0)
                        .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(folder))
                        .build())
                .start();
    }

    public static RecordedStore empty() throws IOException {
        return new RecordedStore(Files.createTempDirectory("recorded-store"));
    }

    public static RecordedStore of(String release) throws IOException {
        Path file = Path.of("src/test/resources/store-" + release + ".zip");
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            Path folder = Files.createTempDirectory("recorded-store");
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(folder.resolve(entry.getName()));
                } else {
                    Files.copy(zip, folder.resolve(entry.getName()));
                }
            }
            return new RecordedStore(folder);
        }
    }

    /** The properties of an application that connects to it. */
    public List<String> properties() {
        return Stream.concat(Stream.of("nats.servers=" + broker.clientUri()), Wait.PROPERTIES.stream())
                .toList();
    }

    /** Leaves out the reserve and the spare journal files, which a server makes again. */
    public void stopAndSave(Path target) throws IOException {
        broker.close();
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(target));
                Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.skip(1)
                    .filter(path -> !path.toString().endsWith(".spare") && !path.endsWith("reserve"))
                    .sorted()
                    .toList()) {
                boolean isFile = Files.isRegularFile(path);
                zip.putNextEntry(new ZipEntry(folder.relativize(path) + (isFile ? "" : "/")));
                if (isFile) {
                    Files.copy(path, zip);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        broker.close();
        FileSystemUtils.deleteRecursively(folder);
    }
}
