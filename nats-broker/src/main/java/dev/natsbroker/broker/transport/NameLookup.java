package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.text.Hosts;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsNameResolverChannelStrategy;
import io.netty.resolver.dns.DnsServerAddressStreamProvider;
import io.netty.resolver.dns.UnixResolverDnsServerAddressStreamProvider;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names, from the hosts file or by the name servers in {@code resolv.conf}. Unlike in the JDK and Reactor Netty, results are not
 * cached, because a server that restarts in a container immediately has a new address. Thread-safe.
 *
 * <p>If that file names no server, the operating system resolves. Netty's default would be to ask a public service, which nobody has configured.
 * The system is also asked when that look-up fails: it alone knows multicast DNS, and on macOS the names of a VPN. The JDK caches its answers.
 */
final class NameLookup {
    private final EventLoops loops;
    private final Path configuration;
    private final Function<String, List<InetAddress>> system;

    NameLookup(EventLoops loops) {
        this(loops, Path.of("/etc"), NameLookup::askSystem);
    }

    /**
     * @param configuration the directory of {@code resolv.conf}
     * @param system the operating system's resolver, which blocks
     */
    NameLookup(EventLoops loops, Path configuration, Function<String, List<InetAddress>> system) {
        this.loops = loops;
        this.configuration = configuration;
        this.system = system;
    }

    /** The addresses of {@code host}, a name or an address; completes on any thread. */
    CompletableFuture<List<InetAddress>> addressesOf(String host, LoopContext loop) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        if (literal != null) {
            return CompletableFuture.completedFuture(List.of(literal));
        }
        // Reading the files blocks.
        return CompletableFuture.supplyAsync(() -> begin(host, loop.eventLoop()), GlobalEventExecutor.INSTANCE)
                .thenCompose(Function.identity());
    }

    private CompletableFuture<List<InetAddress>> begin(String host, EventLoop loop) {
        DnsServerAddressStreamProvider servers = nameServers();
        if (servers == null) {
            return ofSystem(host);
        }
        List<InetAddress> listed = Hosts.listed(host);
        if (!listed.isEmpty()) {
            return CompletableFuture.completedFuture(listed.stream().distinct().toList());
        }
        return CompletableFuture.completedFuture(servers)
                .thenComposeAsync(asked -> resolve(host, asked, loop), loop)
                // If both fail, the first failure says more.
                .exceptionallyCompose(
                        first -> ofSystem(host).exceptionallyCompose(second -> CompletableFuture.failedFuture(first)));
    }

    private CompletableFuture<List<InetAddress>> ofSystem(String host) {
        return CompletableFuture.supplyAsync(() -> system.apply(host), NameLookup::runOnOwnThread);
    }

    /** For callers without a broker's loops: asks only the operating system. */
    static CompletableFuture<List<InetAddress>> ofSystemAlone(String host) {
        return CompletableFuture.supplyAsync(() -> askSystem(host), NameLookup::runOnOwnThread);
    }

    /** Null if none is configured. */
    private @Nullable DnsServerAddressStreamProvider nameServers() {
        try {
            return new UnixResolverDnsServerAddressStreamProvider(
                    configuration.resolve("resolv.conf").toString(),
                    configuration.resolve("resolver").toString());
        } catch (IOException | IllegalArgumentException e) {
            return null;
        }
    }

    /** A name that takes long must not delay the others. */
    private static void runOnOwnThread(Runnable lookup) {
        Thread thread = new Thread(lookup, "nats-lookup");
        thread.setDaemon(true);
        thread.start();
    }

    private static List<InetAddress> askSystem(String host) {
        try {
            return Hosts.resolve(host);
        } catch (UnknownHostException e) {
            throw new CompletionException(e);
        }
    }

    private CompletableFuture<List<InetAddress>> resolve(
            String host, DnsServerAddressStreamProvider servers, EventLoop loop) {
        EventLoopGroup group = loops.resources().onServer(loops.preferNative());
        DnsNameResolver resolver = new DnsNameResolverBuilder(loop)
                .datagramChannelFactory(() -> loops.resources().onChannel(DatagramChannel.class, group))
                .socketChannelFactory(() -> loops.resources().onChannel(SocketChannel.class, group))
                .datagramChannelStrategy(DnsNameResolverChannelStrategy.ChannelPerResolution)
                .hostsFileEntriesResolver((name, types) -> null) // already read
                .completeOncePreferredResolved(false) // the preferred family may be the dead one
                .nameServerProvider(servers)
                .build();
        CompletableFuture<List<InetAddress>> addresses = new CompletableFuture<>();
        Future<List<InetAddress>> answer = resolver.resolveAll(host);
        answer.addListener(done -> {
            resolver.close();
            if (answer.isSuccess()) {
                addresses.complete(answer.getNow().stream().distinct().toList());
            } else {
                addresses.completeExceptionally(answer.cause());
            }
        });
        return addresses;
    }
}
