package dev.natsbroker.spring.client.pull;

import static dev.natsbroker.spring.client.ClientLibrary.require;

import dev.natsbroker.spring.client.wire.Ascii;
import dev.natsbroker.spring.client.wire.PackedHeadReader;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.PullRequestOptions;
import io.nats.client.impl.AckType;
import io.nats.client.impl.NatsJetStreamMetaData;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.TypeReference;

/** Checks that packs can be requested with this jnats, and that a {@link PackedMessage} is a whole delivery. */
public final class PackCheck {
    private static final String SINGLE_DELIVERY = "io.nats.client.impl.NatsJetStreamMessage";

    private PackCheck() {}

    /** What the check needs in a native image. */
    public static void registerHints(RuntimeHints hints) {
        hints.reflection().registerType(PackedMessage.class).registerType(TypeReference.of(SINGLE_DELIVERY));
    }

    public static void run() throws ReflectiveOperationException, JsonParseException {
        JsonValue request = JsonParser.parse(
                PullRequests.forPacks(PullRequestOptions.builder(7).build()));
        require(
                request.map.keySet().containsAll(List.of("batch", "pack_bytes")),
                "a pull request takes no further field");
        requireOverridesOf(Class.forName(SINGLE_DELIVERY, false, Message.class.getClassLoader()));
        requireContent(sample("$JS.ACK.S.c."));
        requireContent(sample("$JS.ACK._.account.S.c."));
        requireAcks(sample("$JS.ACK.S.c."));
    }

    /** A new way to acknowledge would otherwise do nothing, as it does for a message that is not from a stream. */
    static void requireOverridesOf(Class<?> delivery) throws NoSuchMethodException {
        for (Method method : delivery.getDeclaredMethods()) {
            if (Modifier.isPublic(method.getModifiers()) && !method.isSynthetic()) {
                Method unused = PackedMessage.class.getDeclaredMethod(method.getName(), method.getParameterTypes());
            }
        }
    }

    @SuppressWarnings("NullAway") // it is never answered, so it needs no connection
    private static PackedMessage sample(String ackPrefix) {
        byte[] bytes = Ascii.bytes("aNATS/1.0\r\nK:v\r\n\r\n");
        PackedHeadReader.Head head =
                new PackedHeadReader(Options.builder().build()).read(bytes, 0, 1, bytes.length - 1);
        return new PackedMessage(
                new PackOrigin(null, null, "9", ackPrefix, ""),
                1,
                new PackedMessage.Numbers(7, 3, 99, 5, 2),
                head,
                Ascii.bytes("x"));
    }

    private static void requireContent(Message message) {
        require(
                message.getSubject().equals("a")
                        && message.getSID().equals("9")
                        && message.hasHeaders()
                        && "v".equals(message.getHeaders().getFirst("K"))
                        && Arrays.equals(message.getData(), Ascii.bytes("x"))
                        && message.consumeByteCount() > 0
                        && !message.isStatusMessage(),
                "a message does not show its fields");
        NatsJetStreamMetaData numbers = message.metaData();
        require(
                numbers.getStream().equals("S")
                        && numbers.getConsumer().equals("c")
                        && numbers.streamSequence() == 7
                        && numbers.consumerSequence() == 3
                        && numbers.pendingCount() == 5
                        && numbers.deliveredCount() == 2,
                "it reads an ack subject in another way");
    }

    private static void requireAcks(PackedMessage message) {
        message.setAcknowledged(true);
        require(
                message.lastAck() == AckType.AckAck
                        && AckType.AckAck.terminal
                        && !AckType.AckProgress.terminal
                        && Arrays.equals(AckType.AckAck.bytes, Ascii.bytes("+ACK"))
                        && Arrays.equals(AckType.AckNak.bodyBytes(-1), Ascii.bytes("-NAK")),
                "it acknowledges in another way");
    }
}
