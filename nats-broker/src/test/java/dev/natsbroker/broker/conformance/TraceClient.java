package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.json.GoJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** A client that publishes with headers and reads reports on traced messages. Its name is that of its user. Used by one thread. */
final class TraceClient implements AutoCloseable {
    static final String TRACED = "Nats-Trace-Dest: reports";
    static final String ONLY = "Nats-Trace-Only: true";
    static final String DISABLED = "Nats-Trace-Dest: trace disabled";

    private final RawClient client;

    /** @param subscriptions subjects, each perhaps with a blank and a queue group */
    TraceClient(TestServer server, String user, String... subscriptions) {
        client = server.connect(
                "\"user\":\"%s\",\"pass\":\"p\",\"name\":\"%s\",\"headers\":true,\"echo\":false".formatted(user, user));
        for (int sid = 0; sid < subscriptions.length; sid++) {
            client.send("SUB " + subscriptions[sid] + ' ' + sid + "\r\n");
        }
        assertThat(received()).isEmpty();
    }

    /** What follows the subjects of a message with these headers and no payload. */
    static String body(String... headers) {
        String block = "NATS/1.0\r\n" + RawClient.lines(headers) + "\r\n";
        return " " + block.length() + ' ' + block.length() + "\r\n" + block + "\r\n";
    }

    /** Publishes, and returns the lines that come until the server has routed the message. */
    List<String> publish(String subjects, String... headers) {
        return send("HPUB " + subjects + body(headers));
    }

    List<String> send(String text) {
        client.send(text);
        return received();
    }

    /** The lines that are on their way here. */
    List<String> received() {
        client.send("PING\r\n");
        List<String> lines = new ArrayList<>();
        for (String line = nextLine(); !line.equals("PONG"); line = nextLine()) {
            lines.add(line);
        }
        return lines;
    }

    private String nextLine() {
        String line = client.readLine();
        while (line.equals("PING") || line.startsWith("INFO ")) {
            line = client.readLine();
        }
        return line;
    }

    /** Waits for the next message, and returns its headers and payload, a character for each byte. */
    String next() {
        String line = nextLine();
        byte[] body = client.receive(Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)));
        client.expect("\r\n");
        return new String(body, StandardCharsets.ISO_8859_1);
    }

    JsonNode report() {
        return GoJson.tree(next().getBytes(StandardCharsets.ISO_8859_1));
    }

    /** The events of the next report, without what differs from run to run. */
    List<String> events() {
        return events(report());
    }

    static List<String> events(JsonNode report) {
        return report.path("events")
                .valueStream()
                .map(event -> event.path("type").asString()
                        + event.propertyStream()
                                .filter(member -> !Set.of("type", "ts", "cid").contains(member.getKey()))
                                .map(member -> " " + member.getKey() + '='
                                        + member.getValue().asString())
                                .collect(Collectors.joining()))
                .toList();
    }

    @Override
    public void close() {
        client.close();
    }
}
