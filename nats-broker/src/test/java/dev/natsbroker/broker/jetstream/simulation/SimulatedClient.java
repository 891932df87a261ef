package dev.natsbroker.broker.jetstream.simulation;

import dev.natsbroker.broker.jetstream.engine.FaultyServers;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.QueueNames;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** A client whose messages reach all servers on one side of a partition, a direct get one of them. JSON is written with single quotes. */
final class SimulatedClient {

    /** An answer or a delivery. */
    record Heard(String reply, String headers, String payload) {

        JsonNode json() {
            return GoJson.tree(payload.getBytes(StandardCharsets.UTF_8));
        }

        boolean hasStatus(int code) {
            return headers.startsWith("NATS/1.0 " + code);
        }

        /** The sequence of an answer to a direct get; 0 for a status. */
        long sequence() {
            Matcher found = SEQUENCE.matcher(headers);
            return found.find() ? Long.parseLong(found.group(1)) : 0;
        }
    }

    static final String DIRECT_GET = "$JS.API.DIRECT.GET.";

    private static final Pattern SEQUENCE = Pattern.compile("Nats-Sequence: (\\d+)");

    private final World world;
    private final Map<String, Consumer<Heard>> inboxes = new HashMap<>();

    SimulatedClient(World world) {
        this.world = world;
    }

    void hear(Message message) {
        int body = message.bodyOffset();
        inboxes.get(text(message, message.subjectOffset(), message.subjectLength()))
                .accept(new Heard(
                        text(message, message.replyOffset(), message.replyLength()),
                        text(message, body, message.headersLength()),
                        FaultyServers.payloadOf(message)));
    }

    private static String text(Message message, int offset, int length) {
        return new String(message.buffer(), offset, length, StandardCharsets.UTF_8);
    }

    /** @param answers gets every answer, in the middle of the server's work */
    void ask(String subject, List<String> headers, String body, Consumer<Heard> answers) {
        ask(subject, inbox("", answers), headers, body, answers);
    }

    /** The same with a reply subject of the caller's choice, below {@code _R}. */
    void ask(String subject, String inbox, List<String> headers, String body, Consumer<Heard> answers) {
        inboxes.put(inbox, answers);
        boolean side = world.cutOff.contains(world.any(world.servers.keySet()));
        List<SimulatedServer> reached = world.servers.values().stream()
                .filter(server -> server.isAlive() && world.cutOff.contains(server.name) == side)
                .toList();
        if (subject.startsWith(DIRECT_GET)) {
            List<SimulatedServer> members =
                    reached.stream().filter(server -> server.listensTo(subject)).toList();
            reached = members.isEmpty() ? members : List.of(world.any(members));
        }
        OutboundMessage request = request(subject, inbox, headers, body);
        // Only the client's own server knows its permissions.
        SimulatedServer own = FaultyServers.senderOf("", body) == null ? null : world.any(reached);
        MessageSource source = sourceOf(subject, reached);
        for (SimulatedServer server : reached) {
            request.view().origin(server == own ? FaultyServers.senderOf(server.account.name(), body) : null);
            server.publish(request, source);
        }
    }

    /** Publishes to one server, and ignores the answer. */
    void publishAt(SimulatedServer server, String subject, String body) {
        server.publish(request(subject, List.of(), body, answer -> {}));
    }

    /** Sends bytes to all servers. */
    void send(String subject, byte[] payload, Consumer<Heard> answers) {
        OutboundMessage message = request(subject, List.of(), "", answers).body(new byte[0], payload);
        publishToAll(subject, message);
    }

    /** Sends a direct get to one server. */
    void get(SimulatedServer server, String what, String body, Consumer<Heard> answers) {
        server.publish(request(DIRECT_GET + what, List.of(), body, answers));
    }

    /** The sequences that one server's own replica answers a direct get with. */
    List<Long> sequencesAt(String server, String stream) {
        return gather(
                        "the contents of " + stream + " at " + server,
                        answers -> get(world.servers.get(server), stream, "{'seq':1,'batch':10000}", answers),
                        answer -> answer.hasStatus(204))
                .stream()
                .map(Heard::sequence)
                .filter(sequence -> sequence > 0)
                .toList();
    }

    private OutboundMessage request(String subject, List<String> headers, String body, Consumer<Heard> answers) {
        return request(subject, inbox("", answers), headers, body);
    }

    /** A new subject with this end, on which {@code messages} gets all that arrives. */
    String inbox(String end, Consumer<Heard> messages) {
        String inbox = "_R." + inboxes.size() + end;
        inboxes.put(inbox, messages);
        return inbox;
    }

    /** Publishes to all servers, with a reply subject of the caller's choice. */
    void publish(String subject, String inbox, String body) {
        OutboundMessage message = request(subject, inbox, List.of(), body);
        publishToAll(subject, message);
    }

    private void publishToAll(String subject, OutboundMessage message) {
        List<SimulatedServer> alive =
                world.servers.values().stream().filter(SimulatedServer::isAlive).toList();
        MessageSource source = sourceOf(subject, alive);
        alive.forEach(server -> server.publish(message, source));
    }

    /** While a stream changes its leader, the copies of a publish have the same marks, as if they came over routes. */
    private static MessageSource sourceOf(String subject, List<SimulatedServer> reached) {
        QueueNames marks = new QueueNames();
        reached.forEach(server -> server.addMarksFor(subject, marks));
        return marks.count() == 0 ? MessageSource.SYSTEM : MessageSource.ofServer(ConnectionKind.ROUTE, null, marks);
    }

    private static OutboundMessage request(String subject, String inbox, List<String> headers, String body) {
        String block = headers.isEmpty() ? "" : "NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
        return new OutboundMessage()
                .to(bytes(subject))
                .reply(bytes(inbox), 0, inbox.length())
                .body(bytes(block), bytes(body.replace('\'', '"')));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Sends a request to the API, and does not wait. */
    void order(String name, String body) {
        world.tell("client: " + name + " " + body);
        ask("$JS.API." + name, List.of(), body, answer -> {});
    }

    /** Asks the API until an answer is as wanted. */
    JsonNode insist(String name, String body, Predicate<JsonNode> isWanted) {
        List<Heard> answers =
                gather("$JS.API." + name, body, answer -> !answer.json().has("error") && isWanted.test(answer.json()));
        return answers.get(answers.size() - 1).json();
    }

    /** Asks until the answers to one request end as wanted. */
    List<Heard> gather(String subject, String body, Predicate<Heard> isEnd) {
        return gather(subject + " " + body, answers -> ask(subject, List.of(), body, answers), isEnd);
    }

    /** The same for a request that {@code sender} sends. */
    List<Heard> gather(String what, Consumer<Consumer<Heard>> sender, Predicate<Heard> isEnd) {
        List<Heard> latest = List.of();
        for (int attempt = 0; attempt < 60; attempt++) {
            List<Heard> answers = new ArrayList<>();
            AtomicBoolean hasEnded = new AtomicBoolean();
            sender.accept(answer -> hasEnded.set(answers.add(answer) && isEnd.test(answer)));
            if (world.runUntil(Duration.ofSeconds(1), hasEnded::get)) {
                return answers;
            }
            latest = answers;
        }
        throw new AssertionError("No fitting answer to " + what + " within a minute: " + latest);
    }
}
