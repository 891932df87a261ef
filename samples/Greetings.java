import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;

/** Stores a message in a stream, or reads the last one. The server is the one on this machine, unless {@code NATS_URL} names another. */
final class Greetings {
    private static final String STREAM = "GREETINGS";
    private static final String SUBJECT = "greetings";

    public static void main(String[] args) throws InterruptedException {
        boolean store = args.length == 2 && args[0].equals("store");
        boolean read = args.length == 1 && args[0].equals("read");
        if (!store && !read) {
            fail("Usage: Greetings.java store TEXT, or Greetings.java read");
        }
        try (Connection nats = Nats.connect(System.getenv().getOrDefault("NATS_URL", Options.DEFAULT_URL))) {
            System.out.println(store ? store(nats, args[1]) : read(nats));
        } catch (IOException noAnswer) {
            fail(noAnswer.getMessage() + ". Start the server with JetStream: ./nats-server -js");
        } catch (JetStreamApiException refused) {
            fail("The server has refused: " + refused.getMessage());
        }
    }

    private static String store(Connection nats, String text) throws IOException, JetStreamApiException {
        StreamConfiguration stream =
                StreamConfiguration.builder().name(STREAM).subjects(SUBJECT).build();
        nats.jetStreamManagement().addStream(stream); // changes nothing if it exists
        PublishAck ack = nats.jetStream().publish(SUBJECT, text.getBytes(UTF_8));
        return "Stored as message " + ack.getSeqno() + " of the stream " + ack.getStream();
    }

    private static String read(Connection nats) throws IOException, JetStreamApiException {
        MessageInfo message = nats.jetStreamManagement().getLastMessage(STREAM, SUBJECT);
        byte[] data = message.getData();
        return "Message " + message.getSeq() + ": " + (data == null ? "" : new String(data, UTF_8));
    }

    private static void fail(String reason) {
        System.err.println(reason);
        System.exit(1);
    }
}
