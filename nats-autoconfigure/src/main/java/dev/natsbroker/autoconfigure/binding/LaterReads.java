package dev.natsbroker.autoconfigure.binding;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds the names that may be read after the start: by lazy and scoped beans, and by placeholders in properties that are not in use. */
public final class LaterReads {
    private final Set<String> names = new HashSet<>();

    private LaterReads() {}

    /** Each stands for the names below it too. */
    static Set<String> of(ConfigurableListableBeanFactory beans, List<EnumerablePropertySource<?>> sources) {
        LaterReads reads = new LaterReads();
        Placeholders.in(sources).stream().filter(PropertyReads::isBelowNats).forEach(reads.names::add);
        for (String name : beans.getBeanDefinitionNames()) {
            if (!beans.containsSingleton(name)) {
                reads.addBean(beans, name);
            }
        }
        return reads.names;
    }

    /** The names that any bean refers to, whether it exists yet or not. */
    public static Set<String> ofAll(ConfigurableListableBeanFactory beans) {
        LaterReads reads = new LaterReads();
        for (String name : beans.getBeanDefinitionNames()) {
            reads.addBean(beans, name);
        }
        return reads.names;
    }

    private void addBean(ConfigurableListableBeanFactory beans, String name) {
        try {
            Class<?> type =
                    ClassUtils.getUserClass(Objects.requireNonNullElse(beans.getType(name, false), Object.class));
            ConfigurationProperties bound = beans.findAnnotationOnBean(name, ConfigurationProperties.class, false);
            if (bound != null) {
                ReflectionUtils.doWithFields(
                        type,
                        field ->
                                names.add(bound.prefix() + "." + DataObjectPropertyName.toDashedForm(field.getName())));
            }
            ReflectionUtils.doWithFields(type, this::addValue);
            ReflectionUtils.doWithMethods(type, this::addValues);
            Stream.of(type.getDeclaredConstructors()).forEach(this::addValues);
            if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition) {
                Optional.ofNullable(definition.getResolvedFactoryMethod()).ifPresent(this::addValues);
            }
        } catch (BeansException | IllegalStateException | LinkageError ignored) {
            // A bean whose class cannot be loaded reads nothing.
        }
    }

    private void addValues(Executable executable) {
        addValue(executable);
        Stream.of(executable.getParameters()).forEach(this::addValue);
    }

    private void addValue(AnnotatedElement element) {
        Value value = element.getAnnotation(Value.class);
        if (value != null) {
            addPlaceholders(value.value());
        }
    }

    private void addPlaceholders(String text) {
        Placeholders.in(text).stream().filter(PropertyReads::isBelowNats).forEach(names::add);
    }
}
