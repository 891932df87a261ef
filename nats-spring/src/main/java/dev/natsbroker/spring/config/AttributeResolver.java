package dev.natsbroker.spring.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.util.CollectionUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.StringUtils;

/**
 * Resolves annotation attributes. All are strings that may contain <code>${…}</code> placeholders and <code>#{…}</code> SpEL expressions; an
 * empty string means that the attribute is not set. Error messages name the attribute.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class AttributeResolver {
    private final ConfigurableBeanFactory beanFactory;
    private final BeanExpressionContext expressions;
    private final Function<ConfigurableBeanFactory, NatsListenerContainerFactory> defaultFactory;

    /**
     * Creates a resolver.
     *
     * @param defaultFactory supplies the container factory for listeners that do not specify one
     */
    public AttributeResolver(
            ConfigurableBeanFactory beanFactory,
            Function<ConfigurableBeanFactory, NatsListenerContainerFactory> defaultFactory) {
        this.beanFactory = beanFactory;
        this.expressions = new BeanExpressionContext(beanFactory, null);
        this.defaultFactory = defaultFactory;
    }

    /** Resolves a string; empty if the attribute is not set. */
    public String text(String attribute, String value) {
        if (value.isEmpty()) {
            return value;
        }
        try {
            String resolved = beanFactory.resolveEmbeddedValue(value);
            BeanExpressionResolver evaluator = beanFactory.getBeanExpressionResolver();
            return textOf(resolved == null || evaluator == null ? resolved : evaluator.evaluate(resolved, expressions));
        } catch (IllegalArgumentException | BeansException e) {
            throw invalid(attribute, value, value, e);
        }
    }

    private static String textOf(@Nullable Object value) {
        Object plain = ObjectUtils.isArray(value) ? CollectionUtils.arrayToList(value) : value;
        if (plain instanceof Collection<?> elements) {
            return elements.stream().map(AttributeResolver::textOf).collect(Collectors.joining(","));
        }
        return Objects.toString(plain, "").trim();
    }

    /** Resolves a list of strings; each value may itself be a comma-separated list, or an expression that gives an array or a collection. */
    public List<String> texts(String attribute, String... values) {
        List<String> all = new ArrayList<>();
        for (String value : values) {
            for (String part : StringUtils.commaDelimitedListToStringArray(text(attribute, value))) {
                if (StringUtils.hasText(part)) {
                    all.add(part.trim());
                }
            }
        }
        return all;
    }

    /** Resolves an integer; {@code otherwise} if the attribute was not set. */
    public long number(String attribute, String value, long otherwise) {
        if (value.isEmpty()) {
            return otherwise;
        }
        Long number = parse(attribute, value, Long::valueOf);
        return number == null ? otherwise : number;
    }

    /** Resolves a boolean; {@code otherwise} if the attribute was not set. */
    public boolean flag(String attribute, String value, boolean otherwise) {
        Boolean flag = parse(attribute, value, AttributeResolver::parseFlag);
        return flag == null ? otherwise : flag;
    }

    private static Boolean parseFlag(String text) {
        if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
            return Boolean.valueOf(text);
        }
        throw new IllegalArgumentException("allowed are true and false");
    }

    /** Resolves a duration, such as {@code 500ms}, {@code 10s} or {@code PT10S}; null if the attribute was not set. */
    public @Nullable Duration duration(String attribute, String value) {
        return value.isEmpty() ? null : parse(attribute, value, DurationFormatterUtils::detectAndParse);
    }

    /** Returns the bean named by the attribute; null if the attribute was not set. */
    public <T> @Nullable T optionalBean(String attribute, String value, Class<T> type) {
        String name = text(attribute, value);
        return name.isEmpty() ? null : bean(attribute, name, type);
    }

    /** Returns the bean with the given name. */
    public <T> T bean(String attribute, String name, Class<T> type) {
        try {
            return beanFactory.getBean(name, type);
        } catch (BeansException e) {
            throw new IllegalArgumentException(
                    "Attribute '" + attribute + "' names no bean of type " + type.getName() + ": '" + name + "'", e);
        }
    }

    /** Returns the bean factory, for lookups that no attribute covers. */
    public ConfigurableBeanFactory getBeanFactory() {
        return beanFactory;
    }

    /** Returns the container factory for listeners that do not specify one. */
    NatsListenerContainerFactory defaultContainerFactory() {
        return defaultFactory.apply(beanFactory);
    }

    private <T> @Nullable T parse(String attribute, String value, Function<String, T> parser) {
        String text = text(attribute, value);
        try {
            return text.isEmpty() ? null : parser.apply(text);
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw invalid(attribute, value, text, e);
        }
    }

    private static IllegalArgumentException invalid(String attribute, String value, String text, Exception cause) {
        String from = value.equals(text) ? "" : " (from '" + value + "')";
        return new IllegalArgumentException(
                "Attribute '" + attribute + "' cannot be '" + text + "'" + from + ": " + cause.getMessage(), cause);
    }
}
