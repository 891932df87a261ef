package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.simulation.Scheduler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A client in a {@link SimulatedNetwork}, with what it listens to and what it got. */
final class SimulatedClient extends ChannelInboundHandlerAdapter implements Network.Caller {
    /** A subscription. */
    record Listening(
            SimulatedClient client,
            int sid,
            String subject,
            @Nullable String queue) {
        @Override
        public String toString() {
            return client + "/" + sid + " on " + subject + (queue == null ? "" : " in " + queue);
        }
    }

    /** A message that has arrived. */
    record Arrival(
            Listening listening, String subject, @Nullable String reply, String text) {}

    private final String name;
    private final SimulatedServer server;
    private final String account;
    private final Scheduler scheduler;
    private final StringBuilder unread = new StringBuilder();
    private final Map<Integer, Listening> all = new HashMap<>();
    private final List<Listening> present = new ArrayList<>();
    private final List<Arrival> arrivals = new ArrayList<>();
    private @Nullable Channel channel;
    private boolean hasLeft;
    private int lastSid;

    SimulatedClient(String name, SimulatedServer server, String account, Scheduler scheduler) {
        this.name = name;
        this.server = server;
        this.account = account;
        this.scheduler = scheduler;
    }

    @Override
    public void connected(Channel opened, LoopContext loop) {
        channel = opened;
        opened.pipeline().addLast(this);
        send("CONNECT {\"verbose\":false,\"user\":\"" + account + "\",\"pass\":\"" + account + "\"}\r\n");
    }

    @Override
    public void failed(String why) {
        if (!hasLeft) {
            scheduler.fail(this + ": " + why);
        }
    }

    boolean isConnected() {
        return channel != null;
    }

    private void send(String text) {
        Objects.requireNonNull(channel).writeAndFlush(Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.US_ASCII)));
    }

    SimulatedServer server() {
        return server;
    }

    String account() {
        return account;
    }

    List<Listening> listening() {
        return present;
    }

    Listening subscribe(String subject, @Nullable String queue) {
        lastSid++;
        Listening added = new Listening(this, lastSid, subject, queue);
        all.put(lastSid, added);
        present.add(added);
        send("SUB " + subject + (queue == null ? "" : " " + queue) + " " + lastSid + "\r\n");
        return added;
    }

    void unsubscribe(Listening gone) {
        present.remove(gone);
        send("UNSUB " + gone.sid() + "\r\n");
    }

    void unsubscribeAfter(Listening limited, int messages) {
        send("UNSUB " + limited.sid() + " " + messages + "\r\n");
    }

    void unsubscribeFromAll() {
        List.copyOf(present).forEach(this::unsubscribe);
    }

    void publish(String subject, @Nullable String reply, String text) {
        send("PUB " + subject + (reply == null ? "" : " " + reply) + " " + text.length() + "\r\n" + text + "\r\n");
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object received) {
        ByteBuf bytes = (ByteBuf) received;
        unread.append(bytes.toString(StandardCharsets.US_ASCII));
        bytes.release();
        for (int used = takeOperation(); used > 0; used = takeOperation()) {
            unread.delete(0, used);
        }
    }

    /** Returns the length of the first operation, 0 if it has not arrived as a whole. */
    private int takeOperation() {
        int end = unread.indexOf("\r\n");
        if (end < 0) {
            return 0;
        }
        String line = unread.substring(0, end);
        if (line.startsWith("MSG ")) {
            return takeMessage(line.split(" "), end + 2);
        }
        if (line.equals("PING")) {
            send("PONG\r\n");
        } else if (!line.startsWith("INFO ")) {
            failed("got <" + line + ">");
        }
        return end + 2;
    }

    private int takeMessage(String[] words, int start) {
        int end = start + Integer.parseInt(words[words.length - 1]);
        if (unread.length() < end + 2) {
            return 0;
        }
        Listening listening = Objects.requireNonNull(all.get(Integer.parseInt(words[2])));
        arrivals.add(
                new Arrival(listening, words[1], words.length > 4 ? words[3] : null, unread.substring(start, end)));
        return end + 2;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        failed("the server has closed the connection");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        failed(cause.toString());
    }

    boolean hasArrivals() {
        return !arrivals.isEmpty();
    }

    /** What has arrived since the last call. */
    List<Arrival> takeArrivals() {
        List<Arrival> taken = List.copyOf(arrivals);
        arrivals.clear();
        return taken;
    }

    void close() {
        hasLeft = true;
        Objects.requireNonNull(channel).close();
    }

    @Override
    public String toString() {
        return name + "(" + account + "@" + server.name() + ")";
    }
}
