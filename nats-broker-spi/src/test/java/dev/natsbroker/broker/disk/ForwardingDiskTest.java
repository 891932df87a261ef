package dev.natsbroker.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A default method that is not forwarded still compiles. */
class ForwardingDiskTest {
    private record Call(Method method, List<Object> arguments) {}

    @Test
    void shouldForwardEveryMethodOfADisk() throws ReflectiveOperationException {
        assertForwards(Disk.class, disk -> new ForwardingDisk(disk) {});
    }

    @Test
    void shouldForwardEveryMethodOfAFile() throws ReflectiveOperationException {
        assertForwards(DiskFile.class, file -> new ForwardingFile(file) {});
    }

    private static <T> void assertForwards(Class<T> type, UnaryOperator<T> wrap) throws ReflectiveOperationException {
        for (Method method : type.getMethods()) {
            if (!Modifier.isStatic(method.getModifiers())) {
                List<Call> calls = new ArrayList<>();
                List<Object> arguments = IntStream.range(0, method.getParameterCount())
                        .mapToObj(i -> sample(method.getParameterTypes()[i], i + 1))
                        .toList();

                method.invoke(wrap.apply(recording(type, calls)), arguments.toArray());

                assertThat(calls).containsExactly(new Call(method, arguments));
            }
        }
    }

    private static <T> T recording(Class<T> type, List<Call> calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, given) -> {
            calls.add(new Call(method, given == null ? List.of() : List.of(given)));
            Class<?> result = method.getReturnType();
            return result == void.class ? null : Array.get(Array.newInstance(result, 1), 0);
        }));
    }

    private static Object sample(Class<?> type, int number) {
        Path path = Path.of("path-" + number);
        Map<Class<?>, Object> samples = Map.of(
                Path.class,
                path,
                Path[].class,
                new Path[] {path},
                int.class,
                number,
                long.class,
                (long) number,
                ByteBuffer.class,
                ByteBuffer.allocate(number));
        return Objects.requireNonNull(samples.get(type), type.getName());
    }
}
