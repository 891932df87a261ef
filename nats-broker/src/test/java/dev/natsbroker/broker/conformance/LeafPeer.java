package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** The other end of a leaf node connection, which does what a test says. Used by one thread. */
final class LeafPeer implements AutoCloseable {
    private final RawClient socket;
    private final JsonNode info;
    private JsonNode bound;

    /** @param info what the server has said first: INFO, or CONNECT to a {@link ScriptedHub} */
    LeafPeer(RawClient socket, JsonNode info) {
        this.socket = socket;
        this.info = info;
        this.bound = info;
    }

    /** A server that has read INFO and sent nothing. */
    static LeafPeer open(TestServer server) {
        RawClient socket = RawClient.dial(server.leafNodePort());
        return new LeafPeer(socket, socket.readInfo());
    }

    /** A leaf node that has signed in; {@code fields} are added to its CONNECT, each with a comma before it. */
    static LeafPeer join(TestServer server, String name, String fields) {
        LeafPeer peer = open(server);
        peer.sendConnect(name, fields);
        peer.bound = peer.socket.readInfo();
        return peer.sync();
    }

    /** @param fields further fields, each with a comma before it */
    LeafPeer sendConnect(String name, String fields) {
        String cluster = fields.contains("\"cluster\"") ? "" : ",\"cluster\":\"" + name + "\"";
        return send("CONNECT {\"version\":\"2.15.1\",\"server_id\":\"" + RoutePeer.id(name) + "\",\"name\":\"" + name
                + "\"" + cluster + ",\"headers\":true,\"remote_account\":\"AL\",\"protocol\":2" + fields + "}\r\n");
    }

    /** What the server has said first. */
    JsonNode info() {
        return info;
    }

    /** What it has said after CONNECT. */
    JsonNode bound() {
        return bound;
    }

    LeafPeer send(String text) {
        socket.send(text);
        return this;
    }

    /** Waits until the server has dealt with everything; what it says meanwhile is forgotten. */
    LeafPeer sync() {
        linesUntilPong();
        return this;
    }

    /** What the server says until it has dealt with everything, without what concerns services of the server and its liveness. */
    List<String> linesUntilPong() {
        send("PING\r\n");
        List<String> lines = new ArrayList<>();
        for (String line = next(); !line.equals("PONG"); line = next()) {
            lines.add(line);
        }
        return lines;
    }

    /** Requires that the server says exactly these lines until it has dealt with everything. */
    void expectUntilPong(String... lines) {
        assertThat(linesUntilPong()).containsExactly(lines);
    }

    private String next() {
        while (true) {
            String line = socket.readLine();
            if (line.equals("PING")) {
                send("PONG\r\n");
            } else if (!line.matches("LS[+-] \\$(SYS|JS|LDS)\\..*")) {
                return line;
            }
        }
    }

    /** All that the server says up to {@code last}, a line. */
    String readUntil(String last) {
        return socket.readUntil(last);
    }

    /** Says nothing more, and waits until the server has closed the connection. */
    void hangUp() {
        socket.shutdownOutput();
        socket.drainUntilClosed();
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
