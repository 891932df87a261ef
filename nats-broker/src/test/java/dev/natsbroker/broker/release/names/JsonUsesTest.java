package dev.natsbroker.broker.release.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.json.JavaJson;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class JsonUsesTest {

    private record Note(long group) {}

    static final class Ordinary {
        static final Call<Long, Long> CALL = new Call<>("constant", Long.class, Long.class);
        static final Function<Object, byte[]> WRITER = Codec::encode;
        static final Function<String, Object> READER = json -> JavaJson.read(json, Note[].class);
    }

    static final class CallInMethod {
        static Call<Long, Long> call() {
            return new Call<>("in-a-method", Long.class, Long.class);
        }
    }

    static final class CallInList {
        static final List<Call<Long, Long>> CALLS = List.of(new Call<>("in-a-list", Long.class, Long.class));
    }

    @Test
    void shouldFindCallsReadersAndWriters() throws Exception {
        JsonUses uses = usesIn(Ordinary.class);

        assertThat(uses.calls()).containsExactly(Ordinary.CALL);
        assertThat(uses.recordsRead()).containsExactly(Note.class);
        assertThat(uses.counts()).isEqualTo(Map.of("JsonUsesTest", 2));
    }

    @Test
    void shouldRejectACallThatIsNoConstant() throws URISyntaxException {
        for (Class<?> type : List.of(CallInMethod.class, CallInList.class)) {
            assertThatIllegalStateException()
                    .isThrownBy(usesIn(type)::calls)
                    .withMessageContaining(type.getName() + " creates a Call that cannot be found");
        }
    }

    private static JsonUses usesIn(Class<?> type) throws URISyntaxException {
        String file = '/' + type.getName().replace('.', '/') + ".class";
        return new JsonUses(
                List.of(Path.of(Objects.requireNonNull(type.getResource(file)).toURI())));
    }
}
