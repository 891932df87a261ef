package dev.natsbroker.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.cache.interceptor.SimpleKey;

class CacheKeysTest {
    @Test
    void shouldEncodeWhatBucketsDoNotAllow() {
        assertThat(CacheKeys.encode("plain-Key_1/2")).isEqualTo("plain-Key_1/2");
        assertThat(CacheKeys.encode(42)).isEqualTo("42");
        assertThat(CacheKeys.encode("a.b c=ü")).isEqualTo("a=2Eb=20c=3D=C3=BC");
        assertThat(CacheKeys.encode("")).isEqualTo("=");
        assertThat(CacheKeys.encode(new SimpleKey("a", 1))).isEqualTo("SimpleKey=20=5Ba=2C=201=5D");
        assertThat(CacheKeys.encode(new Object[] {"a", List.of(1)})).isEqualTo("=5Ba=2C=20=5B1=5D=5D");
    }

    record Address(String street, String town) {}

    record Mailbox(String address) {
        @Override
        public String toString() {
            return address;
        }
    }

    static List<Arguments> keysWithOneText() {
        return List.of(
                arguments(new SimpleKey("Mill Lane, Upton", "Leeds"), new SimpleKey("Mill Lane", "Upton, Leeds")),
                arguments(new SimpleKey("a, b", "c"), new SimpleKey("a", "b", "c")),
                arguments(new SimpleKey(null, "a"), new SimpleKey("null", "a")),
                arguments(new SimpleKey(List.of("a"), "b"), new SimpleKey("[a]", "b")),
                arguments(new SimpleKey((Object) new int[] {1, 2}), new SimpleKey("[1", "2]")),
                arguments(SimpleKey.EMPTY, "SimpleKey []"),
                arguments(new Object[] {"a, b"}, new Object[] {"a", "b"}),
                arguments(List.of("a, b"), List.of("a", "b")),
                arguments(List.of(""), List.of()),
                arguments(new Date(1000), new Date(1500)),
                arguments(new kotlin.Pair<>("a, b", "c"), new kotlin.Pair<>("a", "b, c")),
                arguments(List.of("a"), "[a]"),
                arguments(Map.of("a=b", "c"), Map.of("a", "b=c")),
                arguments(Optional.of(List.of("a, b")), Optional.of(List.of("a", "b"))),
                arguments(new Address("a, town=b", "c"), new Address("a", "b, town=c")));
    }

    @ParameterizedTest
    @MethodSource("keysWithOneText")
    void shouldTellDifferentKeysWithTheSameTextApart(Object one, Object other) {
        assertThat(CacheKeys.encode(one)).isNotEqualTo(CacheKeys.encode(other));
    }

    @Test
    void shouldGiveEqualKeysTheSameToken() {
        assertThat(CacheKeys.encode(new SimpleKey("a, b", List.of(1))))
                .isEqualTo(CacheKeys.encode(new SimpleKey("a, b", new ArrayList<>(List.of(1L)))))
                .isNotEqualTo(CacheKeys.encode(new SimpleKey("a, c", List.of(1))));
        assertThat(CacheKeys.encode(new Mailbox("a=b@c"))).isEqualTo(CacheKeys.encode("a=b@c"));
    }

    @Test
    void shouldKeepTheTextOfARecordWithoutSeparators() {
        assertThat(CacheKeys.encode(new Address("a", "b"))).isEqualTo("Address=5Bstreet=3Da=2C=20town=3Db=5D");
    }

    record Login(String user, Object secret) {
        @Override
        public String toString() {
            return "Login[user=" + user + "]";
        }
    }

    @Test
    void shouldNotNameAComponentThatTheTextLeavesOut() {
        assertThat(CacheKeys.encode(new Login("u", "a=b"))).isEqualTo(CacheKeys.encode(new Login("u", 1)));
    }

    /** Such as Spring Data's {@code Pageable.unpaged()}, to which an application cannot add one. */
    @Test
    void shouldTakeAnArgumentWithoutTextBesideOthers() {
        assertThat(CacheKeys.of(new SimpleKey("a", new KeyEqualityTest.Trip(1, 2))))
                .isEqualTo(CacheKeys.of(new SimpleKey("a", new KeyEqualityTest.Trip(1, 2))));
    }

    @Test
    void shouldTakeAKeyThatContainsItself() {
        List<Object> list = new ArrayList<>();
        list.add(list);

        assertThat(CacheKeys.encode(list)).contains("this");
    }

    /** Other instances and later releases must compute the same. */
    @Test
    void shouldKeepTheDigest() {
        assertThat(CacheKeys.of(new SimpleKey(new Address("a", "b"), Map.of(1, List.of(2L))))
                        .digest())
                .isEqualTo("5BCA5041B945F4EDEBF34774B33D7436E45D02EE449A79E5CA9F7B56C819B480");
    }

    @Test
    void shouldRefuseAKeyThatIsNestedTooDeeply() {
        Object key =
                Stream.<Object>iterate(1, Optional::of).skip(201).findFirst().orElseThrow();

        assertThatThrownBy(() -> CacheKeys.of(key)).hasMessageContaining("more than 200");
    }

    @Test
    void shouldHashLongKeys() {
        assertThat(CacheKeys.encode("x".repeat(200))).hasSize(200);
        assertThat(CacheKeys.encode("x".repeat(201)))
                .startsWith("=sha256=")
                .hasSize(72)
                .isNotEqualTo(CacheKeys.encode("x".repeat(202)));
    }

    @Test
    void shouldRefuseKeysWithoutText() {
        assertThatThrownBy(() -> CacheKeys.encode(new Object())).hasMessageContaining("toString()");
    }
}
