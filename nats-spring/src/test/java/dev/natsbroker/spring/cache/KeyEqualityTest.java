package dev.natsbroker.spring.cache;

import static dev.natsbroker.spring.Wait.LIMIT;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.bucket.KeyTokens;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Clock;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.util.LinkedMultiValueMap;

@Tag("full")
@SuppressWarnings("JavaUtilDate")
class KeyEqualityTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private Cache cache;
    private KeyValueBucket<String> bucket;

    record Login(String user, String password) {
        @Override
        public String toString() {
            return "Login[user=" + user + ", password=***]";
        }
    }

    record Box(@Nullable Object first, @Nullable Object second) {}

    record Traced(String id, Object trace) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Traced traced && id.equals(traced.id);
        }

        @Override
        public int hashCode() {
            return id.hashCode();
        }

        @Override
        public String toString() {
            return id;
        }
    }

    /** Has no text. */
    static class Trip {
        final Object from;
        final Object to;

        Trip(Object from, Object to) {
            this.from = from;
            this.to = to;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Trip trip && from.equals(trip.from) && to.equals(trip.to);
        }

        @Override
        public int hashCode() {
            return Objects.hash(from, to);
        }
    }

    /** Only its id counts. */
    static class Customer {
        final long id;
        final Object lock = new Object();
        final long loaded = System.nanoTime();

        Customer(long id) {
            this.id = id;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Customer customer && id == customer.id;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }

        @Override
        public String toString() {
            return "customer-" + id;
        }
    }

    static final class Regular extends Customer {
        Regular(long id) {
            super(id);
        }
    }

    /** Has a text, and no {@code equals}. */
    static final class Query {
        final String text;
        final Page page = new Page(this);
        final transient Object lock = new Object();
        final Object hidden;

        Query(String text, Object hidden) {
            this.text = text;
            this.hidden = hidden;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    static final class Page {
        final @Nullable Query query;

        Page(@Nullable Query query) {
            this.query = query;
        }
    }

    /** A map that its entries alone do not identify. */
    @SuppressWarnings("serial")
    static final class Search extends LinkedHashMap<Object, Object> {
        final int page;

        Search(int page, Object... keys) {
            super(toOne(keys));
            this.page = page;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Search search && page == search.page && super.equals(other);
        }

        @Override
        public int hashCode() {
            return page + super.hashCode();
        }

        @Override
        public String toString() {
            return "page" + page + super.toString();
        }
    }

    /** Fills a field when it is first shown. */
    static class Lazy {
        final String raw;

        @Nullable
        String trimmed;

        Lazy(String raw) {
            this.raw = raw;
        }

        @Override
        public String toString() {
            trimmed = trimmed == null ? raw.strip() : trimmed;
            return trimmed;
        }
    }

    static final class LazyEquals extends Lazy {
        LazyEquals(String raw) {
            super(raw);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof LazyEquals lazy && toString().equals(lazy.toString());
        }

        @Override
        public int hashCode() {
            return toString().hashCode();
        }
    }

    @BeforeEach
    void createCache() {
        PayloadConverters converters = new PayloadConverters();
        KeyValueTemplate keyValue = new KeyValueTemplate(nats.connectionFactory(), converters);
        NatsCacheConfiguration texts = NatsCacheConfiguration.defaults()
                .withBucket("keys")
                .withValueType(String.class)
                .withTimeToLive(Duration.ofHours(1));
        cache = Objects.requireNonNull(new NatsCacheManager(keyValue, converters, texts).getCache("c"));
        cache.clear();
        bucket = keyValue.bucket("keys", String.class);
    }

    private static Set<Object> inOrder(Object... elements) {
        return new LinkedHashSet<>(List.of(elements));
    }

    private static Map<Object, Object> toOne(Object... keys) {
        Map<Object, Object> map = new LinkedHashMap<>();
        Arrays.stream(keys).forEach(key -> map.put(key, 1));
        return map;
    }

    private static Arguments named(String name, Supplier<Object> key) {
        return arguments(name, key);
    }

    /** The names are those of release 0.10.0. */
    static List<Arguments> keysWithAText() {
        return List.of(
                named("7", () -> 7L),
                named("MONDAY", () -> DayOfWeek.MONDAY),
                named("1=2E50", () -> new BigDecimal("1.50")),
                named("2026-01-02", () -> LocalDate.of(2026, 1, 2)),
                named("00000000-0000-0001-0000-000000000002", () -> new UUID(1, 2)),
                named("de_DE", () -> Locale.of("de", "DE")),
                named("a/b", () -> URI.create("a/b")),
                named("a", () -> Path.of("a")),
                named("a", () -> new StringBuilder("a")),
                named("CN=3Da", () -> new X500Principal("CN=a")),
                named("int", () -> int.class),
                named("25", () -> Runtime.Version.parse("25")),
                named("de", () -> new Locale.LanguageRange("de")),
                named("page1=7Ba=3D1=7D", () -> new Search(1, "a")),
                named("customer-1", () -> new Customer(1)),
                named("a", () -> new Traced("a", new Object())),
                named("a", () -> new Query("a", Clock.systemUTC())),
                named("=28a=2C=201=29", () -> new kotlin.Pair<>("a", 1)),
                named("Optional=5Ba=5D", () -> Optional.of("a")),
                named("Optional=2Eempty", Optional::empty),
                named("=5Ba=5D", () -> new ArrayDeque<>(List.of("a"))),
                named("=5B2=2C=2010=5D", () -> new TreeSet<>(Set.of(2, 10))),
                named("=5BTUESDAY=2C=20FRIDAY=5D", () -> inOrder(DayOfWeek.TUESDAY, DayOfWeek.FRIDAY)),
                named("=7Ba=3D1=2C=20b=3D1=7D", () -> toOne("a", "b")),
                named("SimpleKey=20=5B=5B1=5D=2C=20null=5D", () -> new SimpleKey(new int[] {1}, null)),
                named("Box=5Bfirst=3D=5Ba=5D=2C=20second=3Dnull=5D", () -> new Box(Set.of("a"), null)),
                named("=parts=" + KeyTokens.hash("[4,1,]:SimpleKey [a, b, c]"), () -> new SimpleKey("a, b", "c")));
    }

    @ParameterizedTest
    @MethodSource("keysWithAText")
    void shouldKeepNameAndValueAsTheLastReleaseReadsThem(String name, Supplier<Object> key) {
        // when
        cache.put(key.get(), "value");

        // then
        assertThat(cache.get(key.get(), String.class)).isEqualTo("value");
        assertThat(bucket.get("c." + name)).isEqualTo("Cvalue");
        bucket.purge("c." + name);
        assertThat(cache.get(key.get())).isNull();
    }

    private static Object listOfTexts() {
        return new ParameterizedTypeReference<List<String>>() {};
    }

    static List<Arguments> equalKeys() {
        return List.of(
                arguments(inOrder("a", "b"), inOrder("b", "a")),
                arguments(inOrder(1, "1"), inOrder("1", 1)),
                arguments(toOne("a", "b,"), toOne("b,", "a")),
                arguments(new SimpleKey(1, inOrder(2, 10)), new SimpleKey(1, inOrder(10, 2))),
                arguments(new Box("[b, a]", inOrder("a", "b")), new Box("[b, a]", inOrder("b", "a"))),
                arguments(new kotlin.Pair<>(1, inOrder("a", "b")), new kotlin.Pair<>(1, inOrder("b", "a"))),
                arguments(new Trip(inOrder("a", "b"), 1), new Trip(inOrder("b", "a"), 1)),
                arguments(new Customer(1), new Regular(1)),
                arguments(new Search(1, "a", "b"), new Search(1, "b", "a")),
                arguments(new LinkedMultiValueMap<>(Map.of("a", List.of(1))), Map.of("a", List.of(1))),
                arguments(listOfTexts(), listOfTexts()),
                arguments(List.of(1), new ArrayList<>(List.of(1))));
    }

    @ParameterizedTest
    @MethodSource("equalKeys")
    void shouldFindAndEvictTheEntryOfAnEqualKey(Object one, Object other) {
        // when
        cache.put(one, "value");

        // then
        assertThat(cache.get(other, String.class)).isEqualTo("value");
        assertThat(cache.evictIfPresent(other)).isTrue();
        assertThat(cache.get(one)).isNull();
    }

    static List<Arguments> unequalKeys() {
        Login right = new Login("ann", "right");
        Login wrong = new Login("ann", "wrong");
        return List.of(
                arguments(7, "7"),
                arguments(7, 7L),
                arguments("\ud800", "?"),
                arguments(DayOfWeek.MONDAY, "MONDAY"),
                arguments(List.of(1), Set.of(1)),
                arguments(right, wrong),
                arguments(new Search(1, "a"), new Search(2, "a")),
                arguments(new SimpleKey(1, new Search(1, right)), new SimpleKey(1, new Search(1, wrong))),
                arguments(new Box(Map.of(1, List.of(right)), 1), new Box(Map.of(1, List.of(wrong)), 1)),
                arguments(new SimpleKey(new Trip(1, 40), "EUR"), new SimpleKey(new Trip(2, 9), "EUR")),
                arguments(new Query("a", "right"), new Query("a", "wrong")),
                arguments(new Query("a", new Date(1)), new Query("a", new Date(2))),
                arguments(new Timestamp(1), new Timestamp(2)),
                arguments(ByteBuffer.wrap(new byte[] {1}), ByteBuffer.wrap(new byte[] {2})));
    }

    @ParameterizedTest
    @MethodSource("unequalKeys")
    void shouldNotAnswerWithTheValueOfAnotherKey(Object one, Object other) {
        cache.put(one, "one");
        assertThat(cache.get(other)).isNull();
        assertThat(cache.retrieve(other)).succeedsWithin(LIMIT).isNull();
        assertThat(cache.get(other, () -> "loaded")).isEqualTo("loaded");

        cache.evict(other);
        cache.put(one, "one");
        assertThat(cache.retrieve(other, () -> CompletableFuture.completedFuture("retrieved")))
                .succeedsWithin(LIMIT)
                .isEqualTo("retrieved");

        cache.evict(other);
        cache.put(one, "one");
        assertThat(cache.putIfAbsent(other, "other")).isNull();
        assertThat(cache.putIfAbsent(other, "again"))
                .extracting(Cache.ValueWrapper::get)
                .isEqualTo("other");
    }

    @Test
    void shouldNotShareALoadWithAnotherKey() throws Exception {
        // given
        CompletableFuture<String> slow = new CompletableFuture<>();
        CountDownLatch loading = new CountDownLatch(1);
        CompletableFuture<String> first = cache.retrieve(7, () -> {
            loading.countDown();
            return slow;
        });
        assertThat(loading.await(LIMIT.toSeconds(), SECONDS)).isTrue();

        // when
        CompletableFuture<String> second = cache.retrieve("7", () -> CompletableFuture.completedFuture("by name"));
        slow.complete("by id");

        // then
        assertThat(first).succeedsWithin(LIMIT).isEqualTo("by id");
        assertThat(second).succeedsWithin(LIMIT).isEqualTo("by name");
    }

    @Test
    void shouldFindAKeyThatFillsAFieldWhenItIsUsed() {
        for (Supplier<Lazy> key : List.<Supplier<Lazy>>of(() -> new Lazy("a "), () -> new LazyEquals("b "))) {
            Lazy used = key.get();
            assertThat(cache.get(used)).isNull();
            cache.put(used, "value");

            assertThat(cache.get(key.get(), String.class)).isEqualTo("value");
        }
    }

    @Test
    void shouldEvictByText() {
        cache.put(7, "value");

        assertThat(cache.evictIfPresent("7")).isFalse();
        assertThat(cache.get(7)).isNull();
    }

    @Test
    void shouldNotTrustAnEntryWithoutDigest() {
        cache.put("a", "value");
        bucket.put("c.a", "Cof an unknown key");

        assertThat(cache.get("a")).isNull();
        assertThat(cache.putIfAbsent("a", "new")).isNull();
        assertThat(cache.get("a", String.class)).isEqualTo("new");
    }

    /** As the lazy collection of a detached entity. */
    private static List<Object> unloaded() {
        return new AbstractList<>() {
            @Override
            public Object get(int index) {
                throw new IllegalStateException("no session");
            }

            @Override
            public int size() {
                return 1;
            }
        };
    }

    static List<Arguments> keysWithoutAValue() {
        Runnable lambda = () -> {};
        return List.of(
                arguments(new SimpleKey("a", new Object()), "java.lang.Object"),
                arguments(new Box(List.of(new Page(null)), 1), Page.class.getName()),
                arguments(new Query("a", lambda), "Lambda"),
                arguments(new Query("a", unloaded()), "IllegalStateException"),
                arguments(new Query("a", Thread.currentThread()), "Thread"));
    }

    @ParameterizedTest
    @MethodSource("keysWithoutAValue")
    void shouldRefuseAKeyWhoseValueIsUnknown(Object key, String culprit) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cache.get(key))
                .withMessageContainingAll(culprit, "equals()", "key = ");
    }

    @Test
    void shouldAgreeWithSpringsOwnCache() {
        long seed = Long.getLong("test.seed", 1);
        System.out.println("KeyEqualityTest -Dtest.seed=" + seed);
        Random random = new Random(seed);
        Cache reference = new ConcurrentMapCache("reference");
        for (int i = 0; i < 500; i++) {
            long shape = random.nextLong();
            Object key = randomKey(new Random(shape), random, 3);
            Object equal = randomKey(new Random(shape), random, 3);
            assertThat(equal).isEqualTo(key);

            String found = cache.get(key, String.class);
            assertThat(found).as("%s", key).isIn(null, reference.get(key, String.class));
            reference.put(key, "value " + i);
            cache.put(key, "value " + i);
            assertThat(cache.get(equal, String.class)).as("%s", key).isEqualTo("value " + i);
            if (random.nextInt(4) == 0) {
                reference.evict(equal);
                cache.evict(equal);
                assertThat(cache.get(key)).as("%s", key).isNull();
            }
        }
    }

    /** The same {@code shape} gives equal keys, whose sets and maps are in any {@code order}. */
    private static Object randomKey(Random shape, Random order, int depth) {
        List<Object> leaves =
                List.of(1, 1L, "1", 2, "[1, 2]", "[2, 1]", "1, 2", "", new Login("a", "b"), new Login("a", "c"));
        if (depth == 0 || shape.nextInt(3) == 0) {
            return leaves.get(shape.nextInt(leaves.size()));
        }
        Object first = randomKey(shape, order, depth - 1);
        Object second = randomKey(shape, order, depth - 1);
        List<Object> shuffled = Arrays.asList(first, second);
        Collections.shuffle(shuffled, order);
        return switch (shape.nextInt(7)) {
            case 0 -> List.of(first, second);
            case 1 -> inOrder(shuffled.toArray());
            case 2 -> toOne(shuffled.toArray());
            case 3 -> new SimpleKey(first, second);
            case 4 -> new Box(first, second);
            case 5 -> new Trip(first, second);
            default -> Optional.of(first);
        };
    }
}
