package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.annotation.ListenerAttributeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;

/** Gives each {@code @JetStreamListener} the properties for its id, and reports those that none has taken. Thread-safe. */
final class ListenerPropertiesById implements ListenerAttributeSource, ApplicationListener<ContextRefreshedEvent> {
    private static final Logger log = LoggerFactory.getLogger(ListenerPropertiesById.class);
    private static final String ROOT = "listener";

    private final Environment environment;

    /** The properties of each source that has any, in the order of precedence. */
    private final List<List<ListenerProperty>> sources = new ArrayList<>();

    private final Set<String> listeners = new ConcurrentSkipListSet<>();
    private final AtomicBoolean reported = new AtomicBoolean();

    /**
     * Reads the properties.
     *
     * @throws IllegalArgumentException if one has an unknown key
     */
    ListenerPropertiesById(Environment environment) {
        this.environment = environment;
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                List<ListenerProperty> found = names.stream()
                        .filter(ListenerProperty.PREFIX::isAncestorOf)
                        .flatMap(name -> Stream.ofNullable(source.getConfigurationProperty(name)))
                        .map(ListenerProperty::of)
                        .toList();
                if (!found.isEmpty()) {
                    sources.add(found);
                }
            }
        }
    }

    @Override
    public Map<String, Object> attributesOf(String id) {
        List<ConfigurationPropertySource> own = new ArrayList<>();
        for (List<ListenerProperty> source : sources) {
            MapConfigurationPropertySource values = new MapConfigurationPropertySource();
            source.stream().filter(property -> property.isFor(id)).forEach(property -> {
                requireUnambiguous(property, id);
                values.put(ROOT + "." + property.key(), property.value());
            });
            own.add(values);
        }
        listeners.add(id);
        return own.isEmpty() ? Map.of() : bind(own, id);
    }

    private void requireUnambiguous(ListenerProperty property, String id) {
        for (String other : listeners) {
            if (!other.equals(id) && property.isFor(other)) {
                throw new IllegalArgumentException(
                        ListenerProperty.PREFIX + "." + property.id() + " matches the listeners '" + other + "' and '"
                                + id + "'; put the id in brackets (\"[" + id + "]\": in YAML)");
            }
        }
    }

    private Map<String, Object> bind(List<ConfigurationPropertySource> own, String id) {
        try {
            BindResult<ListenerOverrides> bound = new Binder(own, new PropertySourcesPlaceholdersResolver(environment))
                    .bind(ROOT, ListenerOverrides.class);
            return bound.isBound() ? bound.get().asAttributes() : Map.of();
        } catch (BindException e) {
            String key = e.getName().toString().substring(ROOT.length());
            Throwable cause = NestedExceptionUtils.getMostSpecificCause(e);
            // Not chained to the failure itself, which Spring Boot would report under a name that nobody has written.
            throw new IllegalArgumentException(
                    ListenerProperty.PREFIX + "[" + id + "]" + key + " has an invalid value: " + cause.getMessage(),
                    cause);
        }
    }

    /** Not a failure: a profile, a condition or a test slice may have left the listener out. */
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext().getEnvironment().equals(environment) && reported.compareAndSet(false, true)) {
            sources.stream()
                    .flatMap(List::stream)
                    .filter(property -> listeners.stream().noneMatch(property::isFor))
                    .map(ListenerProperty::id)
                    .distinct()
                    .forEach(id -> log.warn(
                            "The properties {}.{}.* have no effect: no @JetStreamListener has that id, only {}; correct the id, or remove them",
                            ListenerProperty.PREFIX,
                            id,
                            listeners));
        }
    }
}
