package dev.natsbroker.broker.conformance;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.conformance.LoginModel.Port;
import dev.natsbroker.broker.conformance.LoginModel.Shown;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** A client or a leaf node at any port, which shows something and finds out what came of it. Blocking; used by one thread. */
final class LoginPeer implements AutoCloseable {
    private static final AtomicInteger NUMBERS = new AtomicInteger();
    private static final Pattern ACCOUNT = Pattern.compile("\"(?:remote_)?account\":\"([^\"]+)\"");

    private final Port port;
    private final LoginSocket socket;
    private JsonNode info = MissingNode.getInstance();

    private LoginPeer(Port port, int number) throws IOException {
        this.port = port;
        this.socket = new LoginSocket(number);
    }

    /** Connects and reads INFO; with TLS it shows the certificate {@code client}. */
    static LoginPeer open(TestServer server, Port port, boolean withTls) throws IOException {
        LoginPeer peer = new LoginPeer(
                port,
                port.isWebSocket() ? server.webSocketPort() : port.isLeaf() ? server.leafNodePort() : server.port());
        if (port.isWebSocket()) {
            peer.socket.startTlsIf(withTls);
            peer.socket.upgrade(port.isLeaf() ? "/leafnode" : "/");
        }
        peer.info = JsonMapper.shared()
                .readTree(Objects.requireNonNull(peer.readLine()).substring("INFO ".length()));
        peer.socket.startTlsIf(withTls && !port.isWebSocket());
        return peer;
    }

    /** The account that the peer is admitted to; null if it is rejected. */
    @Nullable
    String logIn(Shown shown) throws IOException {
        return shown == Shown.NO_CONNECT ? account() : logIn(fieldsOf(shown));
    }

    /** The same with these fields of CONNECT, each with a comma before it, and {@code '} for {@code "}. */
    @Nullable
    String logIn(String fields) throws IOException {
        connect(fields);
        return account();
    }

    void connect(String fields) {
        String name = "peer" + NUMBERS.incrementAndGet();
        String ofLeaf = ",'version':'2.15.1','server_id':'" + name + "','cluster':'" + name + "'";
        send(("CONNECT {'verbose':false,'name':'" + name + "'" + (port.isLeaf() ? ofLeaf : "") + fields + "}\r\n")
                .replace('\'', '"'));
    }

    private String fieldsOf(Shown shown) {
        return switch (shown) {
            case NO_CONNECT, NOTHING -> "";
            case PASSWORD -> ",'user':'alice','pass':'secret'";
            case WRONG_PASSWORD -> ",'user':'alice','pass':'wrong'";
            case NAME_ALONE -> ",'user':'alice'";
            case NAME_OF_A_CERTIFICATE -> ",'user':'CN=south'";
            case TOKEN -> ",'auth_token':'right'";
            case WRONG_TOKEN -> ",'auth_token':'wrong'";
            case WEBSOCKET_USER -> ",'user':'page','pass':'page'";
            case LEAF_USER -> ",'user':'edge','pass':'edge'";
            case JWT -> ",'jwt':'" + LoginSetup.USER_JWT + "','sig':'" + signature(LoginSetup.USER) + "'";
            case UNSIGNED_JWT -> ",'jwt':'" + LoginSetup.USER_JWT + "'";
        };
    }

    /** The nonce of INFO, signed. */
    String signature(NKey signer) {
        return Tokens.base64(signer.sign(info.path("nonce").asString("").getBytes(StandardCharsets.US_ASCII)));
    }

    /** Asks for the account; null if the server sends an error or closes the connection. */
    @Nullable
    String account() throws IOException {
        send(port.isLeaf() ? "PING\r\n" : "SUB me 1\r\nPUB $SYS.REQ.USER.INFO me 0\r\n\r\n");
        Matcher account =
                ACCOUNT.matcher(readUntil(line -> ACCOUNT.matcher(line).find()));
        if (!account.find()) {
            return null;
        }
        if (port.isLeaf()) {
            readUntil("PONG"::equals);
        }
        return account.group(1);
    }

    /** Whether the server takes a message without an error. */
    boolean publishes() throws IOException {
        send((port.isLeaf() ? "LMSG " : "PUB ") + LoginSetup.PROBE + " 0\r\n\r\nPING\r\n");
        return readUntil("PONG"::equals).equals("PONG");
    }

    /** The first line that is wanted or an error; empty if the connection ends before. */
    String readUntil(Predicate<String> isWanted) throws IOException {
        for (String line = readLine(); line != null; line = readLine()) {
            if (line.equals("PING")) {
                send("PONG\r\n");
            } else if (isWanted.test(line) || line.startsWith("-ERR")) {
                return line;
            }
        }
        return "";
    }

    void send(String text) {
        socket.send(text.getBytes(StandardCharsets.UTF_8));
    }

    private @Nullable String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        try {
            for (int next = socket.readByte(); next != '\n'; next = socket.readByte()) {
                line.append((char) next);
            }
        } catch (EOFException | SocketException | SSLException closed) {
            return null;
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
