package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.text.UrlAuthority;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpContentException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** One HTTP request and its connection. Owned by the event loop of its limit. */
@SuppressWarnings("FutureReturnValueIgnored") // each failure reaches fail(), and the timer ends what does not
final class HttpCall {
    /** Enough for an account JWT or an OCSP response. */
    private static final int BODY_MAX = 1 << 20;

    private static final int HEADERS_MAX = 64 << 10;

    /** @param proxy null to connect directly */
    record Target(
            String host,
            int port,
            boolean isSecure,
            @Nullable InetSocketAddress proxy) {}

    /** The loop and the time that a request shares with its redirects. */
    record Limit(EventLoop loop, Duration timeout, long startNanos) {
        Limit(EventLoop loop, Duration timeout) {
            this(loop, timeout, BrokerClock.system().nanoTime());
        }

        long millisLeft() {
            return Math.max(
                    1,
                    timeout.minusNanos(BrokerClock.system().nanoTime() - startNanos)
                            .toMillis());
        }
    }

    private final Target target;
    private final FullHttpRequest request;
    private final HttpTls tls;
    private final Limit limit;
    private final CompletableFuture<HttpAnswer> answer = new CompletableFuture<>();

    HttpCall(Target target, FullHttpRequest request, HttpTls tls, Limit limit) {
        this.target = target;
        this.request = request;
        this.tls = tls;
        this.limit = limit;
    }

    CompletableFuture<HttpAnswer> start(Function<String, CompletableFuture<List<InetAddress>>> lookup) {
        Future<?> timer = limit.loop()
                .schedule(
                        () -> fail("no response within " + limit.timeout().toMillis() + " ms"),
                        limit.millisLeft(),
                        TimeUnit.MILLISECONDS);
        answer.whenComplete((done, failure) -> timer.cancel(false));
        InetSocketAddress proxy = target.proxy();
        String host = proxy == null ? target.host() : proxy.getHostString();
        int port = proxy == null ? target.port() : proxy.getPort();
        lookup.apply(host)
                .thenAcceptAsync(addresses -> connect(addresses, port), limit.loop())
                .whenCompleteAsync(
                        (done, failure) -> {
                            if (failure != null) {
                                fail(failure instanceof CompletionException ? failure.getCause() : failure);
                            }
                        },
                        limit.loop());
        return answer;
    }

    /** The addresses share the time, so that one that never answers leaves some for the others. */
    private void connect(List<InetAddress> untried, int port) {
        if (answer.isDone()) {
            return;
        }
        long millis = Math.min(Integer.MAX_VALUE, 1 + limit.millisLeft() / untried.size());
        ChannelFuture connecting = new Bootstrap()
                .group(limit.loop())
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) millis)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(untried.get(0), port);
        connecting.addListener(done -> {
            if (done.isSuccess()) {
                answer.whenComplete((any, failure) -> connecting.channel().close());
                connected(connecting.channel());
            } else if (untried.size() > 1) {
                connect(untried.subList(1, untried.size()), port);
            } else {
                fail(done.cause());
            }
        });
    }

    private void connected(Channel channel) {
        if (!target.isSecure()) {
            exchange(channel, request);
        } else if (target.proxy() == null) {
            secure(channel);
        } else {
            String address = UrlAuthority.join(target.host(), target.port());
            FullHttpRequest tunnel = new DefaultFullHttpRequest(
                    HttpVersion.HTTP_1_1, HttpMethod.CONNECT, address, Unpooled.EMPTY_BUFFER);
            tunnel.headers().set(HttpHeaderNames.HOST, address);
            exchange(channel, tunnel);
        }
    }

    private void secure(Channel channel) {
        ExpectedServer server = ExpectedServer.at(target.host());
        SSLEngine engine;
        try {
            engine = tls.newEngine(server, target.port());
        } catch (NoSuchAlgorithmException e) {
            fail(e);
            return;
        }
        SslHandler handler = new SslHandler(engine);
        handler.setHandshakeTimeoutMillis(0); // the request's timer covers it
        channel.pipeline().addFirst(handler).addLast(new Reader(false));
        handler.handshakeFuture().addListener(handshake -> {
            if (!handshake.isSuccess()) {
                fail(handshake.cause());
                return;
            }
            String problem = tls.verifies() ? server.problemOf(engine.getSession()) : null;
            if (problem == null) {
                channel.pipeline().remove(Reader.class);
                exchange(channel, request);
            } else {
                fail(problem);
            }
        });
    }

    private void exchange(Channel channel, FullHttpRequest sent) {
        // As lenient as the clients of Go and the JDK.
        HttpDecoderConfig decoding = new HttpDecoderConfig()
                .setMaxHeaderSize(HEADERS_MAX)
                .setStrictLineParsing(false)
                .setAllowDuplicateContentLengths(true);
        channel.pipeline()
                .addLast(
                        new HttpClientCodec(decoding, false, false),
                        new HttpObjectAggregator(BODY_MAX),
                        new Reader(sent.method().equals(HttpMethod.CONNECT)));
        channel.writeAndFlush(sent, channel.voidPromise());
    }

    private void tunneled(Channel channel, FullHttpResponse response) {
        if (response.status().codeClass() != HttpStatusClass.SUCCESS) {
            fail("proxy CONNECT failed with status " + response.status().code());
            return;
        }
        channel.pipeline().remove(Reader.class);
        channel.pipeline().remove(HttpObjectAggregator.class);
        channel.pipeline().remove(HttpClientCodec.class);
        secure(channel);
    }

    private void fail(String problem) {
        answer.completeExceptionally(new IOException(problem));
    }

    private void fail(@Nullable Throwable cause) {
        String problem = cause instanceof TooLongHttpContentException
                ? "the response is longer than " + BODY_MAX + " bytes"
                : cause == null
                        ? "the request has failed"
                        : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        answer.completeExceptionally(new IOException(problem, cause));
    }

    private final class Reader extends SimpleChannelInboundHandler<FullHttpResponse> {
        private final boolean isOfProxy;

        Reader(boolean isOfProxy) {
            this.isOfProxy = isOfProxy;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            if (response.decoderResult().isFailure()) {
                fail(response.decoderResult().cause());
            } else if (isOfProxy) {
                tunneled(context.channel(), response);
            } else if (response.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
                answer.complete(new HttpAnswer(
                        response.status().code(),
                        response.headers().get(HttpHeaderNames.LOCATION),
                        ByteBufUtil.getBytes(response.content())));
            }
        }

        /** A response without a length ends with the connection, and a server may wait for the client to close that. */
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslCloseCompletionEvent) {
                context.close();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            fail("the connection was closed before the response was complete");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(cause);
        }
    }
}
