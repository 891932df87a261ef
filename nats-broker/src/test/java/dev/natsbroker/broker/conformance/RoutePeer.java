package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Another server of the cluster that does what a test says. Used by one thread. */
final class RoutePeer implements AutoCloseable {
    /** The name of the cluster in these tests. */
    static final String CLUSTER = "C1";

    private static final String CONNECT =
            "CONNECT {\"echo\":true,\"verbose\":false,\"pedantic\":false,\"tls_required\":false,\"headers\":true,"
                    + "\"name\":\"%s\",\"cluster\":\"%s\"%s}\r\n";

    private final RawClient socket;
    private final JsonNode info;

    private RoutePeer(int port) {
        this.socket = RawClient.dial(port);
        this.info = socket.readInfo();
    }

    private RoutePeer(RawClient accepted, String name, String fields) {
        this.socket = accepted;
        assertThat(socket.readLine()).startsWith("CONNECT {");
        sendInfo(name, fields);
        this.info = RawClient.parseInfo(socket.readLine().stripTrailing() + " ");
    }

    /** A server that the one under test has connected to, and that has exchanged INFO with it. */
    static RoutePeer accept(PeerListener port, String name, String fields) {
        return new RoutePeer(port.accept(), name, fields);
    }

    /** A server that has read INFO and sent nothing. */
    static RoutePeer open(TestServer server) {
        return new RoutePeer(server.clusterPort());
    }

    /** A server that is linked by one connection for everything; {@code fields} are added to its INFO, each with a comma before it. */
    static RoutePeer join(TestServer server, String name, String fields) {
        RoutePeer peer = open(server);
        peer.sendConnect(name, "");
        peer.sendInfo(name, fields);
        return peer.sync();
    }

    static RoutePeer join(TestServer server, String name) {
        return join(server, name, "");
    }

    /** @param fields further fields, each with a comma before it */
    RoutePeer sendConnect(String name, String fields) {
        return send(CONNECT.formatted(id(name), CLUSTER, fields));
    }

    /** @param fields further fields, which win over the usual ones, each with a comma before it */
    RoutePeer sendInfo(String name, String fields) {
        String headers = fields.contains("\"headers\"") ? "" : ",\"headers\":true";
        String port = fields.contains("\"port\"") ? "" : ",\"port\":0"; // nobody can be there
        return send("INFO {\"server_id\":\"" + id(name) + "\",\"server_name\":\"" + name
                + "\",\"version\":\"2.15.1\",\"proto\":3,\"go\":\"go1.27.2\",\"host\":\"127.0.0.1\""
                + port + headers + ",\"max_payload\":1048576,\"cluster\":\"" + CLUSTER + "\"" + fields + "}\r\n");
    }

    /** The public key of the server {@code name}. */
    static String id(String name) {
        return "N" + "A".repeat(55 - name.length()) + name;
    }

    /** What the server has said first. */
    JsonNode info() {
        return info;
    }

    RoutePeer send(String text) {
        socket.send(text);
        return this;
    }

    /** Waits until the server has dealt with everything; what it says meanwhile is forgotten. */
    RoutePeer sync() {
        linesUntilPong();
        return this;
    }

    /** What the server says until it has dealt with everything, without what concerns its system account and the liveness of servers. */
    List<String> linesUntilPong() {
        send("PING\r\n");
        List<String> lines = new ArrayList<>();
        for (String line = next(); !line.equals("PONG"); line = next()) {
            lines.add(line);
        }
        return lines;
    }

    /** Requires that the server says exactly these lines until it has dealt with everything, apart from gossip. */
    void expectUntilPong(String... lines) {
        assertThat(linesUntilPong().stream().filter(line -> !isGossip(line))).containsExactly(lines);
    }

    /** The news of a third server comes from another event loop, so no PONG is ordered with it. */
    private boolean isGossip(String line) {
        return line.startsWith("INFO ") && !line.contains(info.path("server_id").asString());
    }

    /** The next line that does not concern the system account or the liveness of servers. */
    private String next() {
        while (true) {
            String line = socket.readLine();
            if (line.equals("PING")) {
                send("PONG\r\n");
            } else if (line.matches("(RMSG|HMSG|LMSG \\S+) \\$SYS .*")) {
                socket.receive(Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)) + 2);
            } else if (!line.contains(" $SYS ")) {
                return line;
            }
        }
    }

    /** The socket, for what the other methods leave out. */
    RawClient socket() {
        return socket;
    }

    /** What the server sends until it closes the connection. */
    String readUntilClosed() {
        return socket.readUntilClosed();
    }

    @Override
    public void close() {
        socket.close();
    }
}
