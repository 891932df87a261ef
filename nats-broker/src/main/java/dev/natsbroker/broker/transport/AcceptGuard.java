package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.disk.DescriptorReserve;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import reactor.netty.DisposableServer;

/**
 * The first handler of a port. It refuses the connections that would use up the {@link DescriptorReserve}, and counts the accepts that fail.
 * Owned by the port's event loop.
 */
public final class AcceptGuard extends ChannelInboundHandlerAdapter {
    private static final String REASON = "the server is out of file descriptors";
    private static final String NATS_ERROR = "-ERR 'maximum connections exceeded: " + REASON + "'\r\n";
    private static final String HTTP_ERROR = "HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\n"
            + "Content-Type: text/plain\r\nContent-Length: " + REASON.length() + "\r\n\r\n" + REASON;

    /** Who connects to a port. */
    public enum Kind {
        /** A client reads an error only after INFO. */
        CLIENT("client", 1, "INFO {\"proto\":1,\"headers\":true,\"max_payload\":1048576}\r\n" + NATS_ERROR),
        /** A CONNACK with "server unavailable". */
        MQTT("MQTT", 1, "\u0020\u0002\u0000\u0003"),
        WEBSOCKET("WebSocket", 1, HTTP_ERROR),
        LEAF_NODE("leaf node", 1, NATS_ERROR),
        /** May use a part of the reserve: the probes must not fail, nor the pages that say what is wrong. */
        MONITORING("monitoring", 0.75, HTTP_ERROR),
        /** Routes and gateways, for which the reserve is kept. */
        SERVER("server", 0, "");

        private final String noun;
        private final double reserveMin;
        private final String refusal;

        Kind(String noun, double reserveMin, String refusal) {
            this.noun = noun;
            this.reserveMin = reserveMin;
            this.refusal = refusal;
        }
    }

    private static final int PROBES_MAX = 3;

    private final AtomicInteger probes = new AtomicInteger();
    private final Kind kind;
    private final BooleanSupplier hasTls;
    private final DescriptorReserve reserve;
    private final ServerLog log;

    /** @param hasTls whether the port has TLS now. It then gives no reason, because a handshake would hold the descriptor for too long. */
    public AcceptGuard(Kind kind, BooleanSupplier hasTls, ServerLog log) {
        this(kind, hasTls, DescriptorReserve.ofProcess(), log);
    }

    AcceptGuard(Kind kind, BooleanSupplier hasTls, DescriptorReserve reserve, ServerLog log) {
        this.kind = kind;
        this.hasTls = hasTls;
        this.reserve = reserve;
        this.log = log;
    }

    /** For the port of routes or gateways, which refuses nobody. */
    public static AcceptGuard ofServers(ServerLog log) {
        return new AcceptGuard(Kind.SERVER, () -> false, log);
    }

    /** Guards a port that is not a {@link SocketListener}. */
    public void addTo(DisposableServer port) {
        port.channel().pipeline().addFirst(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        if (reserve.fill() >= kind.reserveMin || admitsProbe((Channel) accepted)) {
            context.fireChannelRead(accepted);
            return;
        }
        Channel socket = (Channel) accepted;
        try {
            String text = "Refused a " + kind.noun + " connection: " + REASON;
            log.refused(Level.ERROR, RefusalCause.OUT_OF_DESCRIPTORS.of(text));
        } finally { // logging may itself need a descriptor
            context.channel().eventLoop().register(socket).addListener(registered -> refuse(socket));
        }
    }

    /** However little is left of the reserve, a failing liveness probe would only add a restart. */
    private boolean admitsProbe(Channel socket) {
        if (kind != Kind.MONITORING || probes.get() >= PROBES_MAX) {
            return false;
        }
        probes.incrementAndGet();
        socket.closeFuture().addListener(closed -> probes.decrementAndGet());
        return true;
    }

    private void refuse(Channel socket) {
        byte[] reason = (hasTls.getAsBoolean() ? "" : kind.refusal).getBytes(StandardCharsets.US_ASCII);
        socket.writeAndFlush(Unpooled.wrappedBuffer(reason)).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.caught(cause);
        if (cause instanceof IOException && reserve.release()) {
            return; // the next accept has a descriptor, if only to refuse
        }
        log.refused(
                Level.ERROR,
                RefusalCause.ACCEPT_FAILED.of("Cannot accept a " + kind.noun + " connection: " + cause.getMessage()));
        context.fireExceptionCaught(cause); // Reactor Netty pauses the port for a second
    }
}
