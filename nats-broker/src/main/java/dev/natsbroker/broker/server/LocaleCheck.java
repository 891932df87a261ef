package dev.natsbroker.broker.server;

import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.text.NativeText;
import java.io.File;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Reports what a JVM without a locale gets wrong outside the configuration. */
final class LocaleCheck {
    private LocaleCheck() {}

    /** @throws IllegalArgumentException if the store would not be the one that is meant */
    static void requireWorkingDirectory(JetStreamOptions jetStream, Disk disk) {
        String directory = System.getProperty("user.dir", "");
        String garbled = NativeText.garbled(directory);
        if (!garbled.contains("\uFFFD") || File.separatorChar != '/') {
            return;
        }
        Path substitute = Path.of(garbled.replace('\uFFFD', '?'));
        Path store = jetStream.dataDirectory().toAbsolutePath();
        Path current = Path.of("").toAbsolutePath();
        boolean hasStore = jetStream.enabled() && store.startsWith(current);
        if (NativeText.isGarbled(directory) && hasStore) {
            throw new IllegalArgumentException(
                    "The working directory " + current + " is not ASCII, and " + NativeText.NO_LOCALE);
        }
        if (hasStore && !disk.exists(store)) {
            requireAbsent(substitute.resolve(current.relativize(store)), store, disk);
        }
    }

    /** Up to 0.5.0, a server without a locale kept its store there. */
    private static void requireAbsent(Path former, Path store, Disk disk) {
        if (disk.isDirectory(former)) {
            throw new IllegalArgumentException("A server without a UTF-8 locale has kept this JetStream store in '"
                    + former + "': move that directory to '" + store + "'");
        }
    }

    /** The broker cannot tell which of them an application has put into its options. Their values may be secrets. */
    static void warnOfGarbledSettings(ServerLog log) {
        Set<String> names = new TreeSet<>();
        addGarbled(System.getenv(), names);
        addGarbled(System.getProperties(), names);
        if (names.remove("sun.java.command")) {
            names.add("the arguments");
        }
        if (!names.isEmpty()) {
            log.warn("A password or name from " + String.join(", ", names)
                    + " may be wrong. That text is not ASCII, and "
                    + NativeText.NO_LOCALE);
        }
    }

    private static void addGarbled(Map<?, ?> settings, Set<String> names) {
        for (Map.Entry<?, ?> setting : settings.entrySet()) {
            if (setting.getValue() instanceof String value && NativeText.isGarbled(value)) {
                names.add(String.valueOf(setting.getKey()));
            }
        }
    }
}
