package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.link.LoopContext;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.resolver.DefaultHostsFileEntriesResolver;
import io.netty.resolver.HostsFileEntriesResolver;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsNameResolverChannelStrategy;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Resolves host names, from the hosts file or by DNS. Unlike in the JDK and Reactor Netty, results are not cached, because a server that
 * restarts in a container immediately has a new address. Thread-safe.
 */
final class NameLookup {
    private final EventLoops loops;

    NameLookup(EventLoops loops) {
        this.loops = loops;
    }

    /** The addresses of {@code host}, a name or an address; completes on {@code loop} unless it is an address. */
    CompletableFuture<List<InetAddress>> addressesOf(String host, LoopContext loop) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        if (literal != null) {
            return CompletableFuture.completedFuture(List.of(literal));
        }
        // Reading the hosts file blocks.
        return CompletableFuture.supplyAsync(DefaultHostsFileEntriesResolver::new, GlobalEventExecutor.INSTANCE)
                .thenComposeAsync(hosts -> resolve(host, hosts, loop.eventLoop()), loop.eventLoop());
    }

    private CompletableFuture<List<InetAddress>> resolve(String host, HostsFileEntriesResolver hosts, EventLoop loop) {
        EventLoopGroup group = loops.resources().onServer(loops.preferNative());
        DnsNameResolver resolver = new DnsNameResolverBuilder(loop)
                .datagramChannelFactory(() -> loops.resources().onChannel(DatagramChannel.class, group))
                .socketChannelFactory(() -> loops.resources().onChannel(SocketChannel.class, group))
                .datagramChannelStrategy(DnsNameResolverChannelStrategy.ChannelPerResolution)
                .hostsFileEntriesResolver(hosts)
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
