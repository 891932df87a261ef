package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A client that knows JetStream's subjects and nothing else: each question has a subscription of its own, whose messages are
 * kept until they are asked for. In bodies of requests {@code '} stands for {@code "}. Used by one thread.
 */
public final class JetStreamWire implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();

    /**
     * One message.
     *
     * @param subject its subject
     * @param reply its reply subject, or empty
     * @param headers its header block, or empty
     * @param payload its payload
     */
    public record Message(String subject, String reply, String headers, String payload) {
        /** The first line of the headers after the version: {@code 404 No Messages}. */
        public String status() {
            return headers.isEmpty()
                    ? ""
                    : headers.substring("NATS/1.0".length(), headers.indexOf('\r'))
                            .strip();
        }

        /** One of the tokens of {@code $JS.ACK.<stream>.<consumer>.<deliveries>.<sseq>.<cseq>.<time>.<pending>}. */
        String token(int index) {
            return reply.split("\\.")[index];
        }

        /** The sequence in the stream, from the reply subject. */
        public String sequence() {
            return token(5);
        }

        /** The payload as JSON. */
        public JsonNode json() {
            return JSON.readTree(payload);
        }
    }

    private final RawClient client;
    private final Map<Integer, Queue<Message>> kept = new HashMap<>();
    private final List<Integer> packs = new ArrayList<>();
    private int lastSid;
    /** A client of protocol 1 gets one more INFO after its first PONG. */
    private boolean awaitsInfo;

    JetStreamWire(TestServer server, String... fields) {
        client = server.connect(
                fields.length > 0 ? fields : new String[] {"\"headers\":true", "\"no_responders\":true"});
        flush();
        awaitsInfo = List.of(fields).contains("\"protocol\":1");
    }

    /** A client that accepts headers, of the server at this port. */
    public JetStreamWire(int port) {
        client = RawClient.connect(port, "\"headers\":true", "\"no_responders\":true");
        flush();
    }

    /** The same for a user. */
    public JetStreamWire(int port, String user, String password) {
        client = RawClient.connect(
                port, "\"headers\":true", "\"user\":\"" + user + "\"", "\"pass\":\"" + password + "\"");
        flush();
    }

    /** Text with the quotes that JSON wants. */
    static String quoted(String text) {
        return text.replace('\'', '"');
    }

    /** Subscribes, and waits until the server knows it; returns the number by which the messages are asked for. */
    public int listen(String subject) {
        int sid = subscribe(subject);
        flush();
        return sid;
    }

    private int subscribe(String subject) {
        int sid = ++lastSid;
        kept.put(sid, new ArrayDeque<>());
        client.send("SUB " + subject + ' ' + sid + "\r\n");
        return sid;
    }

    /** Ends a subscription, and waits until the server knows it. */
    void unlisten(int sid) {
        client.send("UNSUB " + sid + "\r\n");
        flush();
    }

    /** Sends text as it is. */
    void raw(String text) {
        client.send(text);
    }

    /** Publishes without asking for an answer. */
    void post(String subject, String payload, String... headers) {
        send(subject, "", payload, headers);
    }

    /** Publishes with a reply subject; returns the subscription of the answers. */
    public int request(String subject, String payload, String... headers) {
        String inbox = inbox(lastSid + 1);
        int sid = subscribe(inbox);
        send(subject, inbox, payload, headers);
        return sid;
    }

    /** The subject on which subscription {@code sid}, made by {@link #request}, listens. */
    String inbox(int sid) {
        return "_INBOX." + System.identityHashCode(this) + '.' + sid;
    }

    private void send(String subject, String reply, String payload, String... headers) {
        String body = quoted(payload);
        String answerTo = reply.isEmpty() ? "" : ' ' + reply;
        int length = body.getBytes(StandardCharsets.UTF_8).length;
        if (headers.length == 0) {
            client.send("PUB " + subject + answerTo + ' ' + length + "\r\n" + body + "\r\n");
            return;
        }
        String block = "NATS/1.0\r\n" + RawClient.lines(headers) + "\r\n";
        client.send("HPUB " + subject + answerTo + ' ' + block.length() + ' ' + (block.length() + length) + "\r\n"
                + block + body + "\r\n");
    }

    /** The first answer to a request. */
    Message ask(String subject, String payload, String... headers) {
        return next(request(subject, payload, headers));
    }

    /** The payload of the answer to a published message: its PubAck. */
    String publish(String subject, String payload, String... headers) {
        return ask(subject, payload, headers).payload();
    }

    /** The answer of {@code $JS.API.<name>}. */
    String api(String name, String body) {
        return ask("$JS.API." + name, body).payload();
    }

    /** The same as JSON. */
    JsonNode apiJson(String name, String body) {
        return JSON.readTree(api(name, body));
    }

    /** Creates a stream in memory that has the subjects {@code <name>.>}; {@code fields} are further JSON and win. */
    void stream(String name, String fields) {
        String defaults = "{'name':'" + name + "','subjects':['" + name + ".>'],'storage':'memory','allow_direct':true";
        assertThat(api("STREAM.CREATE." + name, defaults + fields(fields) + '}'))
                .doesNotContain("\"error\"");
    }

    /** Creates a durable that acknowledges each message; {@code fields} are further JSON and win. */
    JsonNode consumer(String stream, String name, String fields) {
        String config = "{'durable_name':'" + name + "','ack_policy':'explicit'" + fields(fields) + '}';
        String answer = api(
                "CONSUMER.CREATE." + stream + '.' + name, "{'stream_name':'" + stream + "','config':" + config + '}');
        assertThat(answer).doesNotContain("\"error\"");
        return JSON.readTree(answer);
    }

    private static String fields(String fields) {
        return fields.isEmpty() ? "" : ',' + fields;
    }

    /** The {@code state} of a stream. */
    JsonNode state(String stream) {
        return apiJson("STREAM.INFO." + stream, "").path("state");
    }

    /** What a consumer says of itself. */
    JsonNode info(String stream, String consumer) {
        return apiJson("CONSUMER.INFO." + stream + '.' + consumer, "");
    }

    /** The stored message with this sequence: the answer of the direct get, with the stored headers first. */
    Message stored(String stream, long sequence) {
        return ask("$JS.API.DIRECT.GET." + stream, "{'seq':" + sequence + '}');
    }

    /** Asks a pull consumer for messages. */
    int pull(String stream, String consumer, String body) {
        return request("$JS.API.CONSUMER.MSG.NEXT." + stream + '.' + consumer, body);
    }

    /** Takes one message of a pull consumer. */
    Message fetch(String stream, String consumer) {
        return next(pull(stream, consumer, "{'batch':1}"));
    }

    /** Acknowledges and waits for the server's answer. */
    void ack(Message message, String payload) {
        assertThat(ask(message.reply(), payload)).returns("", Message::payload).returns("", Message::headers);
    }

    /** The next message of a subscription. */
    public Message next(int sid) {
        Queue<Message> messages = kept.getOrDefault(sid, new ArrayDeque<>());
        while (messages.isEmpty()) {
            take(client.readLine());
        }
        return messages.remove();
    }

    /** Requires that nothing has come and nothing comes before the server has done what it was asked about {@code stream}. */
    void expectNothing(int sid, String stream) {
        api("STREAM.INFO." + stream, "");
        expectNothing(sid);
    }

    /** Requires that nothing has come and nothing comes before the answer to a PING. */
    void expectNothing(int sid) {
        assertThat(hasCome(sid)).isFalse();
    }

    /** Whether a message has come for a subscription before the answer to a PING. */
    public boolean hasCome(int sid) {
        flush();
        return !kept.getOrDefault(sid, new ArrayDeque<>()).isEmpty();
    }

    /** The number of messages in each pack that has come; {@link #next} returns them one by one. */
    public List<Integer> packs() {
        return packs;
    }

    /** Waits until the server has read all that was sent: it may serve another connection first. */
    private void flush() {
        client.send("PING\r\n");
        for (String line = client.readLine(); !line.equals("PONG"); line = client.readLine()) {
            take(line);
        }
    }

    private void take(String line) {
        if (line.equals("PING")) {
            client.send("PONG\r\n");
            return;
        }
        if (awaitsInfo && line.startsWith("INFO ")) {
            awaitsInfo = false;
            return;
        }
        String[] words = line.split(" ");
        boolean hasHeaders = words[0].equals("HMSG");
        assertThat(words[0]).as(line).isIn("MSG", "HMSG");
        int sizes = hasHeaders ? 2 : 1;
        String reply = words.length == 3 + sizes + 1 ? words[3] : "";
        int headers = hasHeaders ? Integer.parseInt(words[words.length - 2]) : 0;
        byte[] bytes = client.receive(Integer.parseInt(words[words.length - 1]) + 2);
        if (Packs.isPack(reply)) {
            List<Message> messages = Packs.read(reply, bytes);
            assertThat(headers).isZero();
            packs.add(messages.size());
            kept.get(Integer.parseInt(words[2])).addAll(messages);
            return;
        }
        String block = new String(bytes, 0, headers, StandardCharsets.UTF_8);
        String payload = new String(bytes, headers, bytes.length - 2 - headers, StandardCharsets.UTF_8);
        kept.get(Integer.parseInt(words[2])).add(new Message(words[1], reply, block, payload));
    }

    @Override
    public void close() {
        client.close();
    }
}
