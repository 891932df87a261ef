package dev.natsbroker.spring.listener.method;

import java.lang.reflect.Type;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * What a listener method reads from a message and returns, without wrappers such as {@code Message}, {@code Optional}, {@code Mono} or the list
 * of a batch.
 *
 * @param payload the type of the payload; null if no argument takes it converted
 * @param headers the headers that its arguments take
 * @param result the type of its result; null if it has none
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record MessageSignature(
        @Nullable Type payload,
        List<HeaderArgument> headers,
        @Nullable Type result) {

    /** The signature of a handler that is no method. */
    public static final MessageSignature UNKNOWN = new MessageSignature(null, List.of(), null);

    /**
     * An argument annotated with {@code @Header}.
     *
     * @param name the name of the header
     * @param required whether a message without it is invalid
     */
    public record HeaderArgument(String name, boolean required) {}
}
