package dev.natsbroker.autoconfigure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.AuthorizationKeys;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.Declarations;
import dev.natsbroker.broker.config.TlsKeyMaterial;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.OptionValues;
import io.nats.client.NKey;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.ReflectionUtils;

/**
 * Every option has a property, and every property an effect. The options and the properties are found by reflection, so a new one fails
 * here until {@code every-property.txt} sets it.
 */
@Tag("full")
class EveryOptionTest {
    private static final Map<String, String> NOT_CONFIGURED = Map.of(
            "AuthorizationOptions.required", "stands for an empty block, which is refused as a property",
            "LeafNodeOptions.authRequired", "stands for an empty block, which is refused as a property",
            "JetStreamAccountOptions.tiers", "only the JWT of an account has tiers");

    private static final Map<String, String> NO_OPTIONS = Map.of(
            "NatsBrokerProperties.enabled", "decides whether there is a broker",
            "NatsBrokerProperties.embeddedMode", "decides whether there is a broker",
            "NatsBrokerProperties$Account.nkey", "gives a warning, as in a file");

    private final Map<String, Set<String>> valuesOfOptions = new HashMap<>();
    private Map<String, Object> placeholders = Map.of();
    private List<List<String>> examples = List.of();

    @BeforeEach
    void readTheExamples(@TempDir Path folder) throws Exception {
        placeholders = Map.of(
                "file",
                        Files.writeString(folder.resolve("nats.conf"), "max_subs: 7")
                                .toString(),
                "operator-key", Jwts.key(NKey.createOperator(new SecureRandom())),
                "account-key", Jwts.key(NKey.createAccount(new SecureRandom())),
                "other-account-key", Jwts.key(NKey.createAccount(new SecureRandom())),
                "user-key", Jwts.key(NKey.createUser(new SecureRandom())),
                "spring.ssl.bundle.pem.peer.truststore.certificate",
                        "file:../nats-broker/src/test/resources/tls/ca.pem");
        String text = new ClassPathResource("every-property.txt").getContentAsString(StandardCharsets.UTF_8);
        examples = Stream.of(text.split("\\r?\\n\\r?\\n"))
                .map(example ->
                        example.lines().filter(line -> !line.startsWith("#")).toList())
                .toList();
    }

    private boolean isNeeded(String line, List<String> example, String whole) throws Exception {
        try {
            return !describe(bind(example.stream()
                            .filter(other -> !other.equals(line))
                            .toList()))
                    .equals(whole);
        } catch (IllegalArgumentException | BindException refused) {
            return true;
        }
    }

    private BrokerOptions bind(List<String> lines) {
        Map<String, Object> properties = new LinkedHashMap<>(placeholders);
        for (String line : lines) {
            String[] nameAndValue = line.split("=", 2);
            properties.put("nats.broker." + nameAndValue[0], nameAndValue[1]);
        }
        MockEnvironment environment = new MockEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("example", properties));
        return NatsBrokerOptionsMapper.bind(environment);
    }

    /** All that the value holds, secrets included; notes the value of each option on the way. */
    private String describe(@Nullable Object value) throws Exception {
        List<String> parts = new ArrayList<>();
        if (value instanceof TlsKeyMaterial) {
            return "keys";
        } else if (value instanceof OptionValues values) {
            for (Declaration<?> option : Declarations.all()) {
                parts.add(describe(values.get(option)));
            }
        } else if (value instanceof Record) {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                String part = describe(component.getAccessor().invoke(value));
                valuesOfOptions
                        .computeIfAbsent(nameOf(component), name -> new HashSet<>())
                        .add(part);
                parts.add(part);
            }
        } else if (value instanceof Map<?, ?> map) {
            parts.add(map.keySet().toString());
            parts.add(describe(map.values()));
        } else if (value instanceof Collection<?> entries) {
            for (Object entry : entries) {
                parts.add(describe(entry));
            }
        } else {
            return String.valueOf(value);
        }
        return parts.toString();
    }

    private static String nameOf(RecordComponent component) {
        return component.getDeclaringRecord().getName().replaceAll(".*\\.", "") + "." + component.getName();
    }

    /** Adds each component that holds no further records, with the paths that lead to it. */
    private static Map<String, Set<String>> collect(Class<?> type, String path, Map<String, Set<String>> paths) {
        for (RecordComponent component : type.getRecordComponents()) {
            ResolvableType declared = ResolvableType.forType(component.getGenericType());
            Class<?> held = (declared.hasGenerics() ? declared.getGeneric(declared.getGenerics().length - 1) : declared)
                    .toClass();
            Name renamed = ReflectionUtils.findField(type, component.getName()).getAnnotation(Name.class);
            String name = path + (renamed == null ? component.getName() : renamed.value()).toLowerCase(Locale.ROOT);
            if (held.isRecord() && held != type && held != TlsKeyMaterial.class) {
                collect(held, name + ".", paths);
            } else {
                paths.computeIfAbsent(nameOf(component), key -> new HashSet<>()).add(name);
            }
        }
        return paths;
    }

    @Test
    void shouldHaveAPropertyForEveryOption() throws Exception {
        for (List<String> example : examples) {
            describe(bind(example));
        }

        assertThat(collect(BrokerOptions.class, "", new TreeMap<>()).keySet())
                .hasSizeGreaterThan(200)
                .filteredOn(
                        option -> valuesOfOptions.getOrDefault(option, Set.of()).size() < 2)
                .as("options that no property changes; add one, and set it in every-property.txt")
                .containsExactlyInAnyOrderElementsOf(NOT_CONFIGURED.keySet());
    }

    @Test
    void shouldTryEveryProperty() {
        Set<String> namesInUse = examples.stream()
                .flatMap(List::stream)
                .map(line -> line.split("=", 2)[0].replaceAll("\\[[^]]*]|-", ""))
                .collect(Collectors.toSet());
        Map<String, Set<String>> paths = collect(NatsBrokerProperties.class, "", new TreeMap<>());
        for (DeclaredProperty property : DeclaredProperty.all()) {
            Declaration<?> option = property.option();
            String name =
                    property.name().replace("-", "") + (option == AuthorizationKeys.TRUSTED_PROXIES ? ".key" : "");
            if (option.type().propertyType() == TlsOptions.class) {
                collect(NatsBrokerProperties.Tls.class, name + ".", paths);
            } else if (OptionProperties.componentOf(property.name()) == null
                    && !option.name().equals("listen")) { // ShortForms turns it into host and port
                paths.computeIfAbsent(option.key() + "@" + option.hashCode(), key -> new HashSet<>())
                        .add(name);
            }
        }

        assertThat(paths.keySet())
                .filteredOn(property -> paths.get(property).stream().noneMatch(namesInUse::contains))
                .as("properties that are missing in every-property.txt")
                .containsExactlyInAnyOrderElementsOf(NO_OPTIONS.keySet());
    }

    @Test
    void shouldGiveEveryPropertyAnEffect() throws Exception {
        for (List<String> example : examples) {
            String whole = describe(bind(example));
            for (String line : example) {
                assertThat(isNeeded(line, example, whole))
                        .as("%s changes the options", line)
                        .isTrue();
            }
        }
    }
}
