package dev.natsbroker.autoconfigure.broker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.util.ObjectUtils;

/**
 * All properties of the broker, from one binding.
 *
 * @param sources the property sources, with the names and short forms of {@code nats.conf} translated
 * @param binder reads these sources
 * @param unknown the variables that are no property
 */
record BoundProperties(
        OptionProperties values, List<ConfigurationPropertySource> sources, Binder binder, UnknownProperties unknown) {

    private static final Logger LOGGER = LoggerFactory.getLogger(NatsBrokerOptionsMapper.class);

    private static final List<String> OF_THE_PROCESS = List.of(
            "pid-file",
            "ports-file-dir",
            "log.file",
            "log.time",
            "log.time-utc",
            "log.size-limit",
            "log.max-files",
            "log.syslog",
            "log.remote-syslog");

    /** @param handler checks the properties; to it they are one binding, so a name is unknown if neither a declaration nor the record has it */
    static BoundProperties bind(
            Iterable<ConfigurationPropertySource> written, PlaceholdersResolver placeholders, BindHandler handler) {
        List<ConfigurationPropertySource> sources = new ArrayList<>();
        written.forEach(source -> sources.add(TranslatedSource.of(source, placeholders)));
        UnknownProperties unknown = new UnknownProperties(sources);
        Binder binder = new Binder(sources, placeholders, ValueForms.converters());
        OtherProperties others = new OtherProperties(new ValueForms(handler, placeholders), unknown);
        NatsBrokerProperties released =
                binder.bindOrCreate(WrittenName.ROOT, Bindable.of(NatsBrokerProperties.class), others);
        return new BoundProperties(
                new OptionProperties(released, Map.copyOf(others.bound)), List.copyOf(sources), binder, unknown);
    }

    /** Binds the declared properties that the released record lacks, before the binding of that record is finished. */
    private static final class OtherProperties extends AbstractBindHandler {

        private final Map<String, Object> bound = new HashMap<>();
        private final UnknownProperties unknown;

        OtherProperties(BindHandler parent, UnknownProperties unknown) {
            super(parent);
            this.unknown = unknown;
        }

        /** The names come first, because Spring Boot's report of an unknown one has its value. */
        @Override
        public <T> @Nullable Bindable<T> onStart(
                ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
            if (name.equals(WrittenName.ROOT)) {
                unknown.check();
            }
            return super.onStart(name, target, context);
        }

        @Override
        public void onFinish(
                ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
                throws Exception {
            if (name.equals(WrittenName.ROOT)) {
                bindAll(context);
            } else if (context.getDepth() == 0) {
                return; // one of the other properties, whose end must not start the search for unknown names
            }
            super.onFinish(name, target, context, result);
        }

        private void bindAll(BindContext context) {
            Map<String, Set<String>> blocks = new LinkedHashMap<>();
            for (DeclaredProperty property : DeclaredProperty.all()) {
                if (OptionProperties.componentOf(property.name()) == null) {
                    context.getBinder()
                            .bind(WrittenName.ROOT.append(property.name()), Bindable.of(property.type()), this)
                            .ifBound(value -> bound.put(property.name(), value));
                    addToBlocks(property.name(), blocks);
                }
            }
            blocks.forEach((block, keys) -> bindBlock(block, keys, context));
        }

        private static void addToBlocks(String name, Map<String, Set<String>> blocks) {
            int dot = name.lastIndexOf('.');
            String block = name.substring(0, Math.max(0, dot));
            if (dot > 0 && OptionProperties.componentOf(block) == null) {
                blocks.computeIfAbsent(block, key -> new LinkedHashSet<>()).add(name.substring(dot + 1));
                addToBlocks(block, blocks);
            }
        }

        /** A block has no value of its own, unless it is empty. */
        private void bindBlock(String block, Set<String> keys, BindContext context) {
            ConfigurationPropertyName name = WrittenName.ROOT.append(block);
            ConfigurationProperty property = ValueForms.find(name, context);
            if (property == null) {
                return;
            }
            if (!ObjectUtils.isEmpty(context.getBinder()
                    .bind(name, Bindable.of(Object.class), this)
                    .orElse(""))) {
                throw ValueForms.unreadable(name, property, "a block with " + String.join(", ", keys));
            }
            bound.put(block, true);
        }
    }

    /** @param property a name without the prefix */
    boolean isSet(String property) {
        ConfigurationPropertyName name = WrittenName.ROOT.append(property);
        return sources.stream().anyMatch(source -> source.getConfigurationProperty(name) != null);
    }

    /** Warns of properties that have no effect on a broker in an application, which manages its own log and process. */
    void warnOfProcessProperties() {
        OF_THE_PROCESS.stream()
                .filter(this::isSet)
                .forEach(property -> LOGGER.warn(
                        "{}.{} has no effect in an application, only in the server process; use logging.* or spring.pid.file",
                        NatsBrokerProperties.PREFIX,
                        property));
    }
}
