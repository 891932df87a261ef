package dev.natsbroker.broker.server.service;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where clients on other machines reach a port of this server, as {@code host:port}. */
public final class ClientAddresses {
    private ClientAddresses() {}

    /**
     * The addresses of a port.
     *
     * @param advertised {@code host[:port]} from the configuration; null for the listen address
     * @param host the listen address
     */
    public static List<String> of(@Nullable String advertised, String host, int port) {
        if (advertised != null) {
            return List.of(hasPort(advertised) ? advertised : advertised + ":" + port);
        }
        List<String> all = isAnyAddress(host) ? ofThisMachine() : List.of();
        return (all.isEmpty() ? List.of(host) : all)
                .stream().map(each -> withPort(each, port)).toList();
    }

    private static boolean hasPort(String address) {
        return address.lastIndexOf(':') > address.lastIndexOf(']');
    }

    /** {@code host:port}, with an IPv6 address in brackets. */
    public static String withPort(String host, int port) {
        return (host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }

    private static boolean isAnyAddress(String host) {
        return host.isEmpty() || "0.0.0.0".equals(host) || "::".equals(host) || "[::]".equals(host);
    }

    private static List<String> ofThisMachine() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLoopbackAddress()
                            && !address.isLinkLocalAddress()
                            && !address.isMulticastAddress())
                    .map(ClientAddresses::text)
                    .toList();
        } catch (SocketException e) {
            return List.of(); // fall back to the listen address
        }
    }

    private static String text(InetAddress address) {
        String text = address.getHostAddress();
        int zone = address instanceof Inet6Address ? text.indexOf('%') : -1;
        return zone < 0 ? text : text.substring(0, zone);
    }
}
