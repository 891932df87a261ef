package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.EngineOptions.Transport;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.BrokerClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which network transport runs, that nobody gets another one than was asked for, and how its loops end. */
class EventLoopsTest {
    private static String networkOf(Transport transport) {
        TlsOptions.Builder tls = TlsFiles.server("server-rsa");
        try (TlsServer server =
                TlsServer.start(tls, options -> options.engine(engine -> engine.transport(transport)))) {
            return server.log().stream()
                    .filter(line -> line.contains("  Network:"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void shouldShareReadBuffersOnlyWhereReadsEndOneByOne() {
        assertThat(EventLoops.readsOneByOne("epoll")).isTrue();
        assertThat(EventLoops.readsOneByOne("nio")).isTrue();
        assertThat(EventLoops.readsOneByOne("iouring")).isFalse();
    }

    @Test
    void shouldLogTheTransportThatRuns() {
        assertThat(networkOf(Transport.NIO)).isEqualTo("[INF]   Network:  nio");
        if (Epoll.isAvailable()) {
            assertThat(networkOf(Transport.AUTO)).isEqualTo("[INF]   Network:  epoll");
            assertThat(networkOf(Transport.EPOLL)).isEqualTo("[INF]   Network:  epoll");
        }
    }

    @Test
    void shouldRejectATransportThatDoesNotLoad() {
        UnsatisfiedLinkError problem = new UnsatisfiedLinkError("no such library");

        assertThatThrownBy(() -> EventLoops.requireEpoll(problem))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("EPOLL cannot be used on this machine")
                .hasMessageContaining("no such library")
                .hasMessageEndingWith("use AUTO or NIO");
        EventLoops.requireEpoll(null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWriteWhatWasAskedForBeforeTheEnd(boolean preferNative) throws Exception {
        // given
        EventLoops loops = new EventLoops("ending", 1, preferNative, BrokerClock.system(), new Random(1));
        LongRead read = new LongRead();
        SocketListener port = SocketListener.bind(
                "127.0.0.1", 0, loops, (channel, loop) -> channel.pipeline().addFirst(read));
        port.accept();
        try (RawClient client = RawClient.dial(port.address().getPort()).send("?")) {
            Channel channel = read.begun.get(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS);
            channel.writeAndFlush(Unpooled.copiedBuffer("last words", StandardCharsets.UTF_8), channel.voidPromise());

            // when
            Thread closing = new Thread(loops::close);
            closing.start();
            Await.until("the end waits for the loop", () -> closing.getState() == Thread.State.TIMED_WAITING);
            read.mayEnd.complete(true);
            closing.join();

            // then
            assertThat(client.readUntilClosed()).isEqualTo("last words");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldCloseAProbeThatHasEndedBeforeThePortAccepts() {
        try (EventLoops loops = new EventLoops("starting", 1, true, BrokerClock.system(), new Random(1));
                SocketListener port = SocketListener.bind("127.0.0.1", 0, loops, (channel, loop) -> {});
                RawClient probe = RawClient.dial(port.address().getPort())) {
            probe.shutdownOutput();

            probe.expectClosed();
        }
    }

    /** Keeps its loop in the middle of a turn. */
    private static final class LongRead extends SimpleChannelInboundHandler<ByteBuf> {
        final CompletableFuture<Channel> begun = new CompletableFuture<>();
        final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) throws Exception {
            begun.complete(context.channel());
            mayEnd.get(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
