package dev.natsbroker.broker.text;

import io.netty.resolver.DefaultHostsFileEntriesResolver;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;

/** Host names and addresses, read and written as Go does. */
public final class Hosts {
    private Hosts() {}

    /** Whether {@code host} is an IP address rather than a name. */
    public static boolean isAddress(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    /** A final dot only turns off the search domains: certificates, SNI and the hosts file have the name without it. */
    public static String withoutFinalDot(String name) {
        return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    }

    /** The address, with IPv6 in its short form and without brackets. */
    public static String text(InetAddress address) {
        String full = address.getHostAddress();
        int zone = full.indexOf('%');
        return NetUtil.toAddressString(address) + (zone < 0 ? "" : full.substring(zone));
    }

    /** The name that was resolved, or else the address. Looks nothing up. */
    public static String text(InetSocketAddress address) {
        String host = address.getHostString();
        return host.indexOf(':') < 0 || address.isUnresolved() ? host : text(address.getAddress());
    }

    /** The addresses of both families that the hosts file has for a name. Blocks. */
    public static List<InetAddress> listed(String name) {
        return Objects.requireNonNullElse(
                new DefaultHostsFileEntriesResolver()
                        .addresses(withoutFinalDot(name), ResolvedAddressTypes.IPV4_PREFERRED),
                List.of());
    }

    /** Asks the operating system for all addresses of {@code host}. Blocks. */
    public static List<InetAddress> resolve(String host) throws UnknownHostException {
        // The C library does not find a name with a final dot in the hosts file.
        List<InetAddress> listed = host.endsWith(".") ? listed(host) : List.of();
        return listed.isEmpty() ? List.of(InetAddress.getAllByName(host)) : listed;
    }
}
