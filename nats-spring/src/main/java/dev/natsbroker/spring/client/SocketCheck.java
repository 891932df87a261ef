package dev.natsbroker.spring.client;

import static dev.natsbroker.spring.client.ClientLibrary.require;

import io.nats.client.Options;
import io.nats.client.impl.DataPort;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;

/** Checks that jnats can be given a {@link FilteredSocket}, and has no way around its filters. */
public final class SocketCheck {
    private static final Set<Class<?>> CARRIERS =
            Set.of(byte[].class, ByteBuffer.class, ByteBuffer[].class, InputStream.class, OutputStream.class);

    private SocketCheck() {}

    /** What the check needs in a native image. */
    public static void registerHints(RuntimeHints hints) {
        hints.reflection().registerType(DataPort.class);
        hints.reflection().registerType(FilteredSocket.class, MemberCategory.INVOKE_DECLARED_CONSTRUCTORS);
        hints.reflection()
                .registerType(FilteredSocket.WithWriteTimeout.class, MemberCategory.INVOKE_DECLARED_CONSTRUCTORS);
    }

    @SuppressWarnings("ReferenceEquality")
    public static void run() throws NoSuchMethodException {
        requireAllBytesFiltered(DataPort.class);
        Options plain = optionsWith(FilteredSocket.class);
        Object socket = plain.buildDataPort();
        require(socket != plain.buildDataPort(), "it reuses a data port");
        require(
                ((FilteredSocket) socket).hasFilters()
                        && ((FilteredSocket.WithWriteTimeout) optionsWith(FilteredSocket.WithWriteTimeout.class)
                                        .buildDataPort())
                                .hasFilters(),
                "it does not configure a data port");
    }

    static void requireAllBytesFiltered(Class<?> port) throws NoSuchMethodException {
        Set<Method> filtered = Set.of(
                port.getMethod("read", byte[].class, int.class, int.class),
                port.getMethod("write", byte[].class, int.class));
        for (Method method : port.getMethods()) {
            if (carriesBytes(method) && !filtered.contains(method)) {
                throw new IllegalStateException("bytes can also pass " + method);
            }
        }
    }

    private static boolean carriesBytes(Method method) {
        return method.getName().startsWith("read")
                || method.getName().startsWith("write")
                || CARRIERS.contains(method.getReturnType())
                || !Collections.disjoint(CARRIERS, List.of(method.getParameterTypes()));
    }

    private static Options optionsWith(Class<?> port) {
        return Options.builder().dataPortType(port.getName()).build();
    }
}
