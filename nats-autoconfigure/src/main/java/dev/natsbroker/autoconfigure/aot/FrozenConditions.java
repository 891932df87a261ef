package dev.natsbroker.autoconfigure.aot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Refuses the start if the properties ask for other beans than the build has generated. Used by generated code; not intended for applications. */
public final class FrozenConditions implements BeanDefinitionRegistryPostProcessor {
    /** What a condition asks of its property. */
    public enum Question {
        /** Any value but {@code false}. */
        IS_SET,
        HAS_TEXT,
        IS_TRUE,
        IS_TRUE_OR_MISSING;

        boolean answerFor(@Nullable String value) {
            return switch (this) {
                case IS_SET -> value != null && !value.equalsIgnoreCase("false");
                case HAS_TEXT -> StringUtils.hasText(value);
                case IS_TRUE -> "true".equalsIgnoreCase(value);
                case IS_TRUE_OR_MISSING -> value == null || value.equalsIgnoreCase("true");
            };
        }

        /** Without the value, which may be a secret. */
        String describe(boolean answer) {
            return switch (this) {
                case IS_SET, HAS_TEXT -> answer ? "set" : "not set";
                case IS_TRUE, IS_TRUE_OR_MISSING -> String.valueOf(answer);
            };
        }
    }

    /** A condition, with its answer during the build. */
    public record Frozen(String property, Question question, boolean answer) {
        boolean holdsIn(Environment environment) {
            return question.answerFor(environment.getProperty(property)) == answer;
        }

        String describeChange() {
            return property + " is " + question.describe(!answer) + ", but was " + question.describe(answer)
                    + " during the build";
        }
    }

    private final Environment environment;
    private final List<Frozen> conditions;

    /** Called by generated code. */
    public FrozenConditions(Environment environment, Frozen... conditions) {
        this.environment = environment;
        this.conditions = List.of(conditions);
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        List<String> changes = conditions.stream()
                .filter(condition -> !condition.holdsIn(environment))
                .map(Frozen::describeChange)
                .toList();
        if (!changes.isEmpty()) {
            throw refusal(String.join("; ", changes));
        }
    }

    /** The failure of a start after {@code change}. */
    public static IllegalStateException refusal(String change) {
        return new IllegalStateException("The application cannot start, because Spring's AOT processing has chosen its"
                + " beans for other properties: " + change + ". Run the AOT processing with the profiles or properties"
                + " of this start (a secret may have any value there), undo the change, or start without"
                + " spring.aot.enabled");
    }
}
