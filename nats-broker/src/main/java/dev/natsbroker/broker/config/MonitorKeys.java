package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionRange;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The options for the monitoring endpoints and for the files of the server process. */
public final class MonitorKeys {

    static final OptionBlock TOP = new OptionBlock();

    public static final Option<@Nullable String> HOST = TOP.text("http_host")
            .withoutKey()
            .fixed("HTTPHost", MonitorKeys::host)
            .doc("address that the monitoring endpoints bind to", "that of the client listener");
    public static final Option<Integer> HTTP_PORT = TOP.option(ListenerKeys.PORT, 0, "http_port", "monitor_port")
            .range(OptionRange.optionalPort())
            .fixed("HTTPPort")
            .doc("HTTP port of the monitoring endpoints; -1 for a random one", "off");
    public static final Option<Integer> HTTPS_PORT = TOP.option(ListenerKeys.PORT, 0, "https_port")
            .range(OptionRange.optionalPort())
            .fixed("HTTPSPort")
            .doc("HTTPS port of the monitoring endpoints; -1 for a random one", "off");

    static {
        address("http", HTTP_PORT);
        address("https", HTTPS_PORT);
    }

    public static final Option<String> BASE_PATH = TOP.option(
                    OptionType.STRING.inFile(entry -> basePath(entry.string())), "/", "http_base_path")
            .fixed("HTTPBasePath")
            .doc("path prefix of the monitoring endpoints");
    public static final Option<@Nullable Path> PID_FILE = TOP.optional(OptionType.PATH, "pid_file", "pidfile")
            .reloads()
            .doc("file that the server process writes its id to");
    public static final Option<@Nullable Path> PORTS_FILE_DIR = TOP.optional(OptionType.PATH, "ports_file_dir")
            .reloads()
            .doc("directory that the server process writes `<program>_<pid>.ports` to");
    static final Option<@Nullable Path> CONFIG_FILE =
            TOP.<@Nullable Path>derived(null, "config_file").reloadsSilently();
    static final Option<@Nullable String> CONFIG_DIGEST =
            TOP.<@Nullable String>derived(null, "config_digest").reloadsSilently();

    private MonitorKeys() {}

    private static void address(String key, Option<Integer> port) {
        TOP.shorthand(
                        entry -> entry.values()
                                .set(HOST, ListenerKeys.hostOf(entry))
                                .set(port, ListenerKeys.portOf(entry, 0)),
                        key)
                .withoutProperty()
                .doc("`host:port` or a port, instead of `" + port.key() + "`", "off");
    }

    private static String host(OptionValues values) {
        String own = values.get(HOST);
        return own == null ? values.get(ServerKeys.HOST) : own;
    }

    /** Returns the path with one leading slash, no trailing slash, and no empty, {@code .} or {@code ..} segments. */
    private static String basePath(String path) {
        Deque<String> parts = new ArrayDeque<>();
        for (String part : path.split("/", -1)) {
            if (part.equals("..")) {
                parts.pollLast();
            } else if (!part.isEmpty() && !part.equals(".")) {
                parts.addLast(part);
            }
        }
        return "/" + String.join("/", parts);
    }
}
