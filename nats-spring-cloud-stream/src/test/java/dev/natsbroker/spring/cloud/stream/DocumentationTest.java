package dev.natsbroker.spring.cloud.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.cloud.stream.properties.NatsBinderProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsBindingProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsExtendedBindingProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsProducerProperties;
import java.beans.PropertyDescriptor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.cloud.stream.config.BindingServiceProperties;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** The page about the binder; its Java is compiled with that of all pages. */
@Tag("full")
class DocumentationTest {
    private static final Path PAGE = Path.of("../docs/cloud-stream.md");
    private static final Pattern YAML = Pattern.compile("(?s)```yaml\n(.*?)```");

    @Test
    void shouldHaveYamlThatBinds() throws IOException {
        List<String> snippets = YAML.matcher(Files.readString(PAGE))
                .results()
                .map(snippet -> snippet.group(1))
                .toList();

        assertThat(snippets).hasSizeGreaterThan(2).allSatisfy(DocumentationTest::bind);
    }

    private static void bind(String yaml) throws IOException {
        for (PropertySource<?> document : new YamlPropertySourceLoader()
                .load("page", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))) {
            ConfigurationPropertySource all = Objects.requireNonNull(ConfigurationPropertySource.from(document));
            ConfigurationPropertyName ofBinder = ConfigurationPropertyName.of("spring.cloud.stream.nats");
            bind(all, "spring.cloud.stream.nats.binder", NatsBinderProperties.class);
            bind(all, NatsExtendedBindingProperties.DEFAULTS_PREFIX, NatsBindingProperties.class);
            bind(
                    all.filter(name -> !ofBinder.isAncestorOf(name)),
                    "spring.cloud.stream",
                    BindingServiceProperties.class);
        }
    }

    /** Unknown names are errors, also where an application would pass over them. */
    private static void bind(ConfigurationPropertySource source, String prefix, Class<?> type) {
        new Binder(source).bind(prefix, Bindable.of(type), new NoUnboundElementsBindHandler(BindHandler.DEFAULT));
    }

    @ParameterizedTest
    @ValueSource(classes = {NatsConsumerProperties.class, NatsProducerProperties.class})
    void shouldNameEachProperty(Class<?> properties) throws IOException {
        String page = Files.readString(PAGE);

        assertThat(BeanUtils.getPropertyDescriptors(properties))
                .extracting(PropertyDescriptor::getName)
                .filteredOn(name -> !name.equals("class"))
                .map(name -> name.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT))
                .allSatisfy(name -> assertThat(page).contains("`" + name + "`"));
    }
}
