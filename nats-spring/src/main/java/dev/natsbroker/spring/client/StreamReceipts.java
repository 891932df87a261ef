package dev.natsbroker.spring.client;

import dev.natsbroker.spring.NatsException;
import io.nats.client.Message;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/** A stream acknowledges each message that has a reply subject, and usually before a responder replies. */
public final class StreamReceipts {
    private static final int LENGTH_MAX = 1_024;
    private static final Pattern RECEIPT = Pattern.compile(
            "\\{(?:\"error\":\\{.*},)?\"stream\":\"([^\"]+)\",(?: ?\"domain\":\"[^\"]*\",)? ?\"seq\":\\d+(?:,\"(?:duplicate|domain|val)\":[^,]*)*}");
    private static final Pattern MEMBER = Pattern.compile("stream(Name)?|seq(no|uence)?|duplicate");
    private static final Set<Class<?>> UNTYPED =
            Set.of(Object.class, String.class, byte[].class, ByteBuffer.class, Void.class, void.class);

    private StreamReceipts() {}

    /** Fails if the reply is such an acknowledgement, unless the type can hold it: a request is also a way to publish to a stream. */
    public static void requireNone(String subject, Message reply, Type replyType) {
        byte[] body = reply.getData();
        if (reply.hasHeaders() || body.length == 0 || body[0] != '{' || body.length > LENGTH_MAX) {
            return;
        }
        Matcher receipt = RECEIPT.matcher(new String(body, StandardCharsets.UTF_8));
        if (receipt.matches() && !canHold(ResolvableType.forType(replyType).toClass())) {
            throw new NatsException("Request to '" + subject + "' was answered by the stream " + receipt.group(1)
                    + ", which captures that subject; a responder may still"
                    + " process it. Give requests a subject outside of the stream's subjects");
        }
    }

    private static boolean canHold(Class<?> type) {
        if (UNTYPED.contains(type)
                || type.isInterface()
                || type.getName().contains(".jackson.")
                || Map.class.isAssignableFrom(type)) {
            return true;
        }
        List<String> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(type, field -> fields.add(field.getName()));
        return fields.stream().anyMatch(MEMBER.asMatchPredicate());
    }
}
