package dev.natsbroker.broker.server.service;

import dev.natsbroker.broker.text.UrlAuthority;
import io.netty.util.NetUtil;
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
            return List.of(UrlAuthority.withDefaultPort(advertised, port));
        }
        List<String> all = isAnyAddress(host) ? ofThisMachine() : List.of();
        return (all.isEmpty() ? List.of(host) : all)
                .stream().map(each -> withPort(each, port)).toList();
    }

    /** {@code host:port}, with an IPv6 address in brackets. */
    public static String withPort(String host, int port) {
        return UrlAuthority.join(host, port);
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
                    .map(NetUtil::toAddressString)
                    .toList();
        } catch (SocketException e) {
            return List.of(); // fall back to the listen address
        }
    }
}
