package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.link.TlsCandidate;
import dev.natsbroker.broker.link.TlsInfo;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Buffers a client's input after the TLS handshake until the revocation status of its certificates is known, and then removes itself.
 *
 * <p>Owned by the connection's event loop.
 */
final class RevocationGate extends ChannelInboundHandlerAdapter {
    private final RevocationCheck check;
    private final TlsCandidate client;
    private final TlsInfo info;
    private final Runnable onRejection;
    private final Queue<Object> held = new ArrayDeque<>();
    private boolean settled;

    /** @param info the negotiated TLS parameters, with the certificates to check */
    RevocationGate(RevocationCheck check, TlsCandidate client, TlsInfo info, Runnable onRejection) {
        this.check = check;
        this.client = client;
        this.info = info;
        this.onRejection = onRejection;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext channel) {
        channel.channel().config().setAutoRead(false); // keeps the buffered input small
        check.problemOf(info.peerCertificates(), client.revocations())
                .whenComplete((problem, failure) -> channel.executor()
                        .execute(() -> settle(channel, failure == null ? problem : failure.toString())));
    }

    private void settle(ChannelHandlerContext channel, String problem) {
        if (settled) {
            return; // the client has disconnected
        }
        if (!problem.isEmpty()) {
            info.peerCertificates().stream()
                    .findFirst()
                    .ifPresent(peer -> client.revocations().rejected(client.kindName(), peer));
            onRejection.run();
            fail(problem);
            return;
        }
        settled = true;
        channel.pipeline().addAfter(channel.name(), "tls-input", new TlsInput());
        channel.channel().config().setAutoRead(true); // first, because the client's handler may turn it off again
        client.tlsEstablished(info);
        for (Object next = held.poll(); next != null; next = held.poll()) {
            channel.fireChannelRead(next);
        }
        channel.fireChannelReadComplete();
        client.flush();
        channel.pipeline().remove(this);
    }

    private void fail(@Nullable String problem) {
        if (!settled) {
            settled = true;
            client.tlsFailed(String.valueOf(problem), false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object received) {
        held.add(received);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext channel) {
        // nothing was passed on
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) {
        if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
            fail("EOF");
        } else {
            channel.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        fail(cause.toString());
    }

    @Override
    public void channelInactive(ChannelHandlerContext channel) {
        fail("EOF");
        channel.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext channel) {
        held.forEach(ReferenceCountUtil::release);
        held.clear();
    }
}
