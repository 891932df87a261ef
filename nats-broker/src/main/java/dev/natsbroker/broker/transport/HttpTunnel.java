package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.HttpProxyOptions;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.runtime.Timers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a server through an HTTP proxy, by a CONNECT request. The proxy resolves the server's name. Owned by the socket's event loop.
 *
 * <p>Netty's proxy handler fails on a socket that {@link Network} has already connected, and its timeout ignores the broker's clock.
 */
public final class HttpTunnel extends ChannelInboundHandlerAdapter implements Network.Caller {
    private static final int RESPONSE_MAX = 16 << 10;
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3}[ -~]{0,100})");

    private final LoopContext loop;
    private final HttpProxyOptions proxy;
    private final String target;
    private final Duration timeout;
    private final Network.Caller caller;
    /** The response so far, without carriage returns. */
    private final StringBuilder response = new StringBuilder();

    private Timers.@Nullable Timer timer;
    private boolean isDone;

    /**
     * Creates one attempt to reach {@code host}.
     *
     * @param dialTimeout applies if the proxy has no timeout of its own
     */
    public HttpTunnel(
            LoopContext loop,
            HttpProxyOptions proxy,
            String host,
            int port,
            Duration dialTimeout,
            Network.Caller caller) {
        this.loop = loop;
        this.proxy = proxy;
        this.target = NetUtil.toSocketAddressString(host, port);
        this.timeout = Objects.requireNonNullElse(proxy.timeout(), dialTimeout);
        this.caller = caller;
    }

    /** Connects to the proxy; the caller receives the socket once the tunnel is open. Any thread. */
    public void open(Network network) {
        network.dial(loop, proxy.host(), proxy.port(), timeout, this);
    }

    @Override
    public void connected(Channel channel, LoopContext serving) {
        SocketListener.keepReadBuffers(channel); // has no effect after the first read
        channel.pipeline().addFirst("http-tunnel", this);
        timer = loop.timers()
                .after(timeout.toNanos(), () -> fail(channel, "no response within " + timeout.toMillis() + " ms"));
        channel.writeAndFlush(ByteBufUtil.writeAscii(channel.alloc(), request()), channel.voidPromise());
    }

    @Override
    public void failed(String why) {
        caller.failed("failed to connect to proxy: " + why);
    }

    private String request() {
        ServerLogin login = proxy.login();
        return "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n"
                + (login == null ? "" : authorization(login)) + "\r\n";
    }

    private static String authorization(ServerLogin login) {
        String pair = login.user() + ":" + Objects.requireNonNullElse(login.password(), "");
        return "Proxy-Authorization: Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8))
                + "\r\n";
    }

    /** Takes no byte beyond the response, because the server's INFO may follow in the same read. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object received) {
        ByteBuf bytes = (ByteBuf) received;
        try {
            while (!isDone && bytes.isReadable()) {
                char next = (char) bytes.readUnsignedByte();
                if (next == '\n' && !response.isEmpty() && response.charAt(response.length() - 1) == '\n') {
                    responded(context.channel(), bytes);
                } else if (response.length() == RESPONSE_MAX) {
                    fail(context.channel(), "the response is longer than " + RESPONSE_MAX + " bytes");
                } else if (next != '\r') {
                    response.append(next);
                }
            }
        } finally {
            bytes.release();
        }
    }

    private void responded(Channel channel, ByteBuf rest) {
        Matcher status = STATUS.matcher(response);
        if (!status.lookingAt()) {
            fail(channel, "the response is not HTTP");
        } else if (!status.group(1).startsWith("2")) {
            fail(channel, status.group(1));
        } else {
            finish();
            channel.pipeline().remove(this);
            caller.connected(channel, loop);
            if (rest.isReadable()) {
                channel.pipeline().fireChannelRead(rest.retain());
            }
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            context.close();
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail(context.channel(), "the connection was closed");
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(context.channel(), String.valueOf(cause.getMessage()));
    }

    private void fail(Channel channel, String why) {
        if (!isDone) {
            finish();
            channel.close();
            caller.failed("proxy CONNECT failed: " + why);
        }
    }

    private void finish() {
        isDone = true;
        loop.timers().cancel(timer);
    }
}
