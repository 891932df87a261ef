package dev.natsbroker.autoconfigure.binding;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.BoundConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Warns of each property below {@code nats} that nothing has read. It does so when all beans and listeners exist, and before anything starts that
 * might fail for lack of the property. Used by the auto-configuration; not intended for applications.
 */
public final class UnreadProperties implements BeanFactoryPostProcessor, SmartLifecycle {
    private static final Logger log = LoggerFactory.getLogger(UnreadProperties.class);

    /** These check their own names when they are in use. */
    private static final List<String> CHECKED_BLOCKS =
            List.of("nats.broker", "nats.sources", "nats.jetstream.listeners");

    /** With one of these misspelled, the broker is off, and checks nothing. */
    private static final List<String> SWITCHES = List.of("nats.broker.enabled", "nats.broker.embedded");

    private static final String STOMP = "nats.stomp";

    /** How a binder of Spring Cloud Stream with an environment of its own knows the application. */
    private static final String OUTER_CONTEXT = "outerContext";

    private final ConfigurableApplicationContext context;
    private final Map<String, Class<?>> classes;
    private final Set<String> reads;
    private volatile boolean running;

    /** {@code classes} have the properties to suggest, by their prefixes. */
    public UnreadProperties(ConfigurableApplicationContext context, Map<String, Class<?>> classes) {
        this.context = context;
        this.classes = classes;
        this.reads = PropertyReads.putFirst(context.getEnvironment()).getSource();
    }

    /** Being a post-processor, this is created before any bean that reads a property. */
    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {}

    @Override
    public void start() {
        running = true;
        List<EnumerablePropertySource<?>> sources = observedSources();
        context.getEnvironment().getPropertySources().remove(PropertyReads.NAME);
        List<WrittenProperty> unread = unreadIn(sources);
        if (!unread.isEmpty()) {
            Set<String> later = LaterReads.of(context.getBeanFactory(), sources);
            warnOf(unread.stream()
                    .filter(property -> later.stream().noneMatch(property::isWithin))
                    .toList());
        }
    }

    /** A source before the one that notes the reads has answered unnoticed. */
    private List<EnumerablePropertySource<?>> observedSources() {
        return context.getEnvironment().getPropertySources().stream()
                .dropWhile(source -> !source.getName().equals(PropertyReads.NAME))
                .flatMap(UnreadProperties::enumerable)
                .toList();
    }

    private static Stream<EnumerablePropertySource<?>> enumerable(PropertySource<?> source) {
        if (source instanceof CompositePropertySource composite) {
            return composite.getPropertySources().stream().flatMap(UnreadProperties::enumerable);
        }
        return source instanceof EnumerablePropertySource<?> names ? Stream.of(names) : Stream.empty();
    }

    private List<WrittenProperty> unreadIn(List<EnumerablePropertySource<?>> sources) {
        List<WrittenProperty> unread = new ArrayList<>();
        for (EnumerablePropertySource<?> source : sources) {
            Stream.of(source.getPropertyNames())
                    .filter(name -> PropertyReads.isBelowNats(name) && !reads.contains(name))
                    .map(name -> new WrittenProperty(name, source))
                    .filter(property -> !isLeftToOthers(property))
                    .forEach(unread::add);
        }
        if (!unread.isEmpty()) {
            Set<String> keys = Stream.concat(reads.stream(), boundNames())
                    .flatMap(WrittenProperty::keysOf)
                    .collect(Collectors.toSet());
            unread.removeIf(property -> keys.contains(property.key()));
        }
        return unread;
    }

    /** Only these show the underscore in a key such as {@code DEAD_LETTERS}, and the members of a list's elements. */
    private Stream<String> boundNames() {
        return Optional.ofNullable(BoundConfigurationProperties.get(context)).stream()
                .flatMap(bound -> bound.getAll().keySet().stream())
                .filter(Names.CLIENT::isAncestorOf)
                .map(Names::show);
    }

    private boolean isLeftToOthers(WrittenProperty property) {
        if (property.isOfPlatform() || isInherited(property)) {
            return true;
        }
        if (property.isWithin(STOMP)) {
            return !reads.contains(STOMP); // its module is absent or switched off
        }
        return CHECKED_BLOCKS.stream().anyMatch(property::isWithin)
                && SWITCHES.stream().noneMatch(name -> NearestProperty.isMisspelling(property.name(), name));
    }

    private boolean isInherited(WrittenProperty property) {
        Object outer = context.containsLocalBean(OUTER_CONTEXT) ? context.getBean(OUTER_CONTEXT) : context.getParent();
        return outer instanceof ApplicationContext other
                && other.getEnvironment().containsProperty(property.name());
    }

    private void warnOf(List<WrittenProperty> unread) {
        List<String> others = Stream.concat(
                        SWITCHES.stream(), reads.stream().filter(name -> name.startsWith(STOMP + ".")))
                .toList();
        NearestProperty nearest = new NearestProperty(classes, others);
        for (WrittenProperty property : unread) {
            if (!mayBeOfCondition(property)) {
                log.warn(
                        "Nothing has read the property {} ({}); correct or remove it. {}",
                        property.printableName(),
                        property.origin(),
                        nearest.adviceFor(property));
            }
        }
    }

    /** In AOT mode the build has evaluated the conditions, so only the blocks that something has read can be judged. */
    private boolean mayBeOfCondition(WrittenProperty property) {
        return AotDetector.useGeneratedArtifacts() && reads.stream().noneMatch(property::isWithin);
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }
}
