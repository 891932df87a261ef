package dev.natsbroker.app.process;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The file from which test harnesses read a server's ports: one line of JSON with the URLs of each kind of listener, named
 * {@code nats-server_<pid>.ports}. It appears under its name only when it is complete.
 */
public final class PortsFile {
    private final Path file;
    private final Map<String, List<String>> urlsByKind = new LinkedHashMap<>();

    /** Creates the ports file of this process for a directory. */
    public PortsFile(Path folder) {
        this.file = folder.resolve("nats-server_" + ProcessHandle.current().pid() + ".ports");
    }

    /**
     * Adds the URLs of one listener. A listener on the wildcard address is reachable at every address of this machine.
     *
     * @param kind the kind of listener, {@code nats} or {@code monitoring}
     * @param scheme of the URLs
     * @param address that the listener is bound to
     */
    public PortsFile add(String kind, String scheme, InetSocketAddress address) throws SocketException {
        List<String> urls = urlsByKind.computeIfAbsent(kind, key -> new ArrayList<>());
        for (String host : hosts(address.getAddress())) {
            urls.add(scheme + "://" + host + ":" + address.getPort());
        }
        return this;
    }

    /** Writes the file. */
    public void write() throws IOException {
        Path unfinished = file.resolveSibling(file.getFileName() + ".tmp");
        Files.writeString(unfinished, json());
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Deletes the file if it exists. */
    public void delete() throws IOException {
        Files.deleteIfExists(file);
    }

    /** URLs contain nothing that needs escaping in JSON. */
    private String json() {
        return urlsByKind.entrySet().stream()
                .map(kind -> "\"" + kind.getKey() + "\":"
                        + kind.getValue().stream().collect(Collectors.joining("\",\"", "[\"", "\"]")))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static List<String> hosts(InetAddress bound) throws SocketException {
        if (!bound.isAnyLocalAddress()) {
            return List.of(urlHost(bound));
        }
        List<String> hosts = new ArrayList<>();
        for (NetworkInterface network : NetworkInterface.networkInterfaces().toList()) {
            if (network.isUp()) {
                network.inetAddresses().map(PortsFile::urlHost).forEach(hosts::add);
            }
        }
        // Harnesses use the first URL, so it should be the one that always works.
        hosts.sort((one, other) -> Boolean.compare(other.startsWith("127."), one.startsWith("127.")));
        return hosts;
    }

    private static String urlHost(InetAddress address) {
        String host = NetUtil.toAddressString(address);
        if (address instanceof Inet6Address) {
            int zone = host.indexOf('%');
            return "[" + (zone < 0 ? host : host.substring(0, zone)) + "]";
        }
        return host;
    }
}
