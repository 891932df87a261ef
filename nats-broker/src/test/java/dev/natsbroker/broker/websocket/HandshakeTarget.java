package dev.natsbroker.broker.websocket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.SimulatedMachine;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.fuzz.FuzzTarget;
import dev.natsbroker.broker.fuzz.Reads;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.simulation.Scheduler;
import dev.natsbroker.broker.transport.simulation.SimulatedHost;
import dev.natsbroker.broker.transport.simulation.Wires;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** An HTTP request to the WebSocket port of a whole server, on a simulated network. What follows its headers is sent after the response. */
public final class HandshakeTarget implements FuzzTarget {

    private static final String ADDRESS = "192.0.2.1";
    private static final int PORT = 8080;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Pattern END_OF_HEADERS = Pattern.compile("\n\r?\n");
    private static final String CONF = """
            websocket { port: 8080, no_tls: true, compression: true, same_origin: true, user_cookie: u, pass_cookie: p }
            authorization { user: a, password: b }
            """;

    private final Scheduler scheduler = new Scheduler(new SplittableRandom(1));
    private final Wires wires = new Wires(scheduler, Duration.ZERO);
    private final SimulatedHost clients = wires.boot("clients", "192.0.2.2", 1);
    private final SimulatedMachine machine = new SimulatedMachine(wires.boot("server", ADDRESS, 1));
    private final NatsBroker broker = machine.start(
            new ConfigLoader(path -> new byte[0], name -> null, MappingCheck.NONE)
                    .loadText(CONF, BrokerOptions.defaults())
                    .options(),
            scheduler.clock(),
            scheduler.random(),
            new Log());

    @Override
    public Stream<byte[]> seeds() {
        String request = "GET /?a HTTP/1.1\r\nHost: h:80\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 13\r\n";
        return FuzzTarget.texts(
                request
                        + "Origin: http://h\r\nUser-Agent: Mozilla/5\r\nX-Forwarded-For: ::1\r\nContent-Length: 0\r\n\r\n",
                request + "Sec-WebSocket-Extensions: x; y=\"1\", permessage-deflate; client_max_window_bits\r\n\r\n",
                request + "Cookie: u=a; p=\"b\"\r\nNats-No-Masking: true\r\n\r\n\202\22CONNECT {}\r\nPING\r\n\210\0");
    }

    @Override
    public boolean accepts(byte[] input) {
        Matcher end = END_OF_HEADERS.matcher(new String(input, ISO_8859_1));
        int length = end.find() ? end.end() : input.length;
        return Reads.sameInAnySplit(
                        Arrays.copyOf(input, length),
                        reads -> statusOf(reads, Arrays.copyOfRange(input, length, input.length)))
                .contains(" 101 ");
    }

    private String statusOf(List<byte[]> request, byte[] following) {
        Client client = new Client();
        clients.dial(clients.contexts().get(0), ADDRESS, PORT, TIMEOUT, client);
        assertThat(scheduler.runUntil(client.socket::isDone, TIMEOUT)).isTrue();
        Channel socket = client.socket.join();
        try {
            request.forEach(read -> send(socket, read));
            String status = client.received.toString().lines().findFirst().orElse("");
            assertThat(status.isEmpty() && !socket.isOpen())
                    .as("closed without a response")
                    .isFalse();
            send(socket, following);
            return status;
        } finally {
            socket.close();
            scheduler.pass(TIMEOUT);
            assertThat(wires.lines()).as("connections that the server keeps").isEmpty();
        }
    }

    private void send(Channel socket, byte[] bytes) {
        if (socket.isOpen() && bytes.length > 0) {
            socket.writeAndFlush(Unpooled.wrappedBuffer(bytes));
            assertThat(scheduler.runUntil(scheduler::isQuiet, TIMEOUT)).isTrue();
        }
    }

    @Override
    public void close() {
        clients.close();
        clients.awaitEnd();
        machine.stop(broker);
    }

    private static final class Client extends SimpleChannelInboundHandler<ByteBuf> implements Network.Caller {

        private final CompletableFuture<Channel> socket = new CompletableFuture<>();
        private final StringBuilder received = new StringBuilder();

        @Override
        public void connected(Channel channel, LoopContext loop) {
            channel.pipeline().addLast(this);
            socket.complete(channel);
        }

        @Override
        public void failed(String why) {
            socket.completeExceptionally(new AssertionError(why));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            received.append(bytes.toString(ISO_8859_1));
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            context.close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }

    private final class Log implements ServerLog {

        @Override
        public void write(Level level, String text) {
            if (text.contains("connection failed: ")) {
                scheduler.fail("the server logs: " + text);
            }
        }

        @Override
        public boolean isEnabled(Level level) {
            return level != Level.TRACE;
        }
    }
}
