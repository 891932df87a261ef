package dev.natsbroker.broker.jetstream.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.JetStreamWire;
import dev.natsbroker.broker.conformance.differential.BrokerUnderTest;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Subscription;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Three simulated servers with one client that sends each request once, and so must not meet a fault. */
public final class SimulatedReplicas implements BrokerUnderTest {
    /** What a mirror and its origin send each other. */
    private static final List<String> ROUTED = List.of("$JS.API.CONSUMER.>", "$JSC.>", "$JS.FC.>");

    private static final Pattern DELIVER_SUBJECT = Pattern.compile("\"deliver_subject\":\"([^\"]+)");
    private static final String INBOX = "_INBOX.client.";
    private static final Duration SETTLING = Duration.ofSeconds(5);

    private final ClusterSimulation cluster;
    private final World world;
    private final Map<String, Queue<JetStreamWire.Message>> inboxes = new HashMap<>();
    private final List<JetStreamWire.Message> republished = new ArrayList<>();
    private final Set<String> routed = new LinkedHashSet<>(ROUTED);
    private boolean isInjecting;

    public SimulatedReplicas(long seed) {
        this.cluster = new ClusterSimulation(seed, List.of(3)).found();
        this.world = cluster.world;
        world.servers.values().forEach(this::connect);
    }

    private void connect(SimulatedServer server) {
        server.clockError = Duration.ZERO;
        subscribe(server, INBOX + '*', message -> inboxOf(subjectOf(message)).add(copyOf(message)));
        subscribe(server, REPUBLISHED, message -> republished.add(copyOf(message)));
        routed.forEach(filter -> route(server, filter));
    }

    private void route(SimulatedServer from, String filter) {
        subscribe(from, filter, message -> forward(from, message));
    }

    /** A push consumer waits for a subscription to its very subject. */
    private void routeDeliveries(String response) {
        Matcher subject = DELIVER_SUBJECT.matcher(response);
        if (subject.find() && routed.add(subject.group(1))) {
            world.servers.values().forEach(server -> route(server, subject.group(1)));
        }
    }

    private void subscribe(SimulatedServer server, String filter, Consumer<Message> receiver) {
        MessageSink sink = (message, subscription, batch) -> {
            if (server.isAlive() && !isInjecting) {
                receiver.accept(message);
            }
            return true;
        };
        server.account.interest().add(new Subscription(sink, filter.getBytes(UTF_8), null, new byte[] {'3'}));
    }

    private void forward(SimulatedServer from, Message message) {
        String subject = subjectOf(message);
        JetStreamWire.Message copy = copyOf(message);
        if (subject.startsWith("$JSC.")) { // the mirror subscribes when it has this response
            world.after(Duration.ofMillis(500), Runnable::run, () -> routeDeliveries(copy.payload()));
        }
        world.at(
                world.nanoTime(),
                () -> world.servers.values().stream()
                        .filter(other -> other != from && other.isAlive())
                        .forEach(other -> inject(other, subject, copy)));
    }

    private void inject(SimulatedServer server, String subject, JetStreamWire.Message message) {
        byte[] reply = message.reply().getBytes(UTF_8);
        byte[] shown = message.subject().getBytes(UTF_8);
        OutboundMessage outbound = new OutboundMessage().to(subject.getBytes(UTF_8));
        if (!subject.equals(message.subject())) {
            outbound.shownAs(shown, 0, shown.length);
        }
        outbound.reply(reply, 0, reply.length)
                .body(message.headers().getBytes(UTF_8), message.payload().getBytes(UTF_8));
        isInjecting = true;
        server.publish(outbound);
        isInjecting = false;
    }

    private Queue<JetStreamWire.Message> inboxOf(String subject) {
        return inboxes.computeIfAbsent(subject, any -> new ArrayDeque<>());
    }

    private static String subjectOf(Message message) {
        return new String(message.subjectBuffer(), message.subjectOffset(), message.subjectLength(), UTF_8);
    }

    private static JetStreamWire.Message copyOf(Message message) {
        byte[] bytes = message.buffer();
        int headers = message.headersLength();
        return new JetStreamWire.Message(
                new String(message.shownBuffer(), message.shownOffset(), message.shownLength(), UTF_8),
                new String(bytes, message.replyOffset(), message.replyLength(), UTF_8),
                new String(bytes, message.bodyOffset(), headers, UTF_8),
                new String(bytes, message.bodyOffset() + headers, message.bodyLength() - headers, UTF_8));
    }

    @Override
    public Supplier<JetStreamWire.Message> request(String subject, List<String> headers, String body) {
        assertThat(world.faults).isEmpty();
        String inbox = INBOX + inboxes.size();
        Queue<JetStreamWire.Message> responses = inboxOf(inbox);
        String block = headers.isEmpty() ? "" : "NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
        JetStreamWire.Message request = new JetStreamWire.Message(subject, inbox, block, body.replace('\'', '"'));
        receiversOf(subject).forEach(server -> inject(server, subject, request));
        return () -> world.runUntil(Duration.ofMinutes(1), () -> !responses.isEmpty())
                ? responses.remove()
                : new JetStreamWire.Message(inbox, "", "", "no response");
    }

    /** A Direct Get reaches one member of its queue group, everything else all servers. */
    private List<SimulatedServer> receiversOf(String subject) {
        List<SimulatedServer> all = List.copyOf(world.servers.values());
        return subject.startsWith(SimulatedClient.DIRECT_GET)
                ? List.of(world.any(
                        all.stream().filter(server -> server.listensTo(subject)).toList()))
                : all;
    }

    @Override
    public List<JetStreamWire.Message> takeRepublished() {
        List<JetStreamWire.Message> messages = List.copyOf(republished);
        republished.clear();
        return messages;
    }

    @Override
    public int replicas() {
        return 3;
    }

    @Override
    public void advance(Duration time) {
        world.runFor(time);
    }

    @Override
    public void restart(int choice, Iterable<String> streams) {
        world.runFor(Duration.ofSeconds(1)); // a delivery is durable only after a moment
        String stream = streams.iterator().next();
        SimulatedServer leader = world.servers.get(leaderOf(stream));
        switch (choice % 4) {
            case 0 -> cluster.client.order("STREAM.LEADER.STEPDOWN." + stream, "");
            case 1 -> {
                assertThat(world.runUntil(Duration.ofMinutes(1), leader.stop()::isDone))
                        .isTrue();
                restart(List.of(leader), false);
            }
            case 2 -> restart(List.of(leader), true);
            default -> restart(List.copyOf(world.servers.values()), true);
        }
        world.runFor(SETTLING);
        streams.forEach(this::leaderOf);
        world.runFor(SETTLING);
    }

    private void restart(List<SimulatedServer> servers, boolean isPowerCut) {
        servers.forEach(SimulatedServer::kill);
        for (SimulatedServer server : servers) {
            cluster.start(server.name, server.disk.image(isPowerCut));
            connect(world.servers.get(server.name));
        }
    }

    private String leaderOf(String stream) {
        return cluster.client
                .insist(
                        "STREAM.INFO." + stream,
                        "",
                        info -> info.path("cluster").has("leader"))
                .at("/cluster/leader")
                .asString();
    }
}
