package dev.natsbroker.autoconfigure.aot;

import dev.natsbroker.autoconfigure.aot.FrozenConditions.Frozen;
import dev.natsbroker.autoconfigure.aot.FrozenConditions.Question;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport.ConditionAndOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport.ConditionAndOutcomes;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperties;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperties;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.annotation.AnnotationAttributes;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.classreading.MetadataReaderFactory;
import org.springframework.javapoet.CodeBlock;

/**
 * Records the conditions on {@code nats} properties that have decided on a bean of any of the starter's modules, for {@link FrozenConditions}. A
 * property has decided nothing if another condition has failed, for example for lack of a library.
 */
final class ConditionsAotProcessor implements BeanFactoryInitializationAotProcessor {
    private static final String CLIENT = "dev.natsbroker.autoconfigure.client.NatsAutoConfiguration";
    private static final String OTHER_STARTER = "io.nats.spring.boot.autoconfigure.NatsAutoConfiguration";

    private static final Class<?> ON_PROPERTY =
            ConditionalOnProperty.class.getAnnotation(Conditional.class).value()[0];

    private record Asked(String property, Question question) {
        CodeBlock frozenIn(Environment environment) {
            boolean answer = question.answerFor(environment.getProperty(property));
            return CodeBlock.of("new $T($S, $T.$L, $L)", Frozen.class, property, Question.class, question, answer);
        }
    }

    @Override
    public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
            ConfigurableListableBeanFactory beans) {
        Map<String, ConditionAndOutcomes> sources =
                ConditionEvaluationReport.get(beans).getConditionAndOutcomesBySource();
        MetadataReaderFactory classes = MetadataReaderFactory.create(beans.getBeanClassLoader());
        Stream<Asked> annotated = sources.entrySet().stream()
                .filter(source -> source.getKey().startsWith("dev.natsbroker.") && isUpToProperties(source.getValue()))
                .flatMap(source -> metadataOf(source.getKey(), classes))
                .flatMap(ConditionsAotProcessor::askedBy);
        List<CodeBlock> conditions = Stream.concat(annotated, askedForOtherStarter(sources))
                .distinct()
                .map(asked -> asked.frozenIn(beans.getBean(Environment.class)))
                .toList();
        return conditions.isEmpty() ? null : StartupCheck.of(FrozenConditions.class, CodeBlock.join(conditions, ", "));
    }

    private static boolean isUpToProperties(ConditionAndOutcomes outcomes) {
        return outcomes.stream().anyMatch(ConditionsAotProcessor::isOnProperty)
                && outcomes.stream().allMatch(each -> each.getOutcome().isMatch() || isOnProperty(each));
    }

    private static boolean isOnProperty(ConditionAndOutcome outcome) {
        return ON_PROPERTY.isInstance(outcome.getCondition());
    }

    /** A source is {@code class} or {@code class#method}. The class is not loaded, since its methods may need absent libraries. */
    private static Stream<? extends AnnotatedTypeMetadata> metadataOf(String source, MetadataReaderFactory classes) {
        String[] names = source.split("#", 2);
        try {
            AnnotationMetadata type = classes.getMetadataReader(names[0]).getAnnotationMetadata();
            return names.length == 1
                    ? Stream.of(type)
                    : type.getDeclaredMethods().stream()
                            .filter(method -> method.getMethodName().equals(names[1]));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the conditions of " + source, e);
        }
    }

    private static Stream<Asked> askedBy(AnnotatedTypeMetadata source) {
        Stream<Asked> texts = source
                .getMergedRepeatableAnnotationAttributes(
                        ConditionalOnProperty.class, ConditionalOnProperties.class, false)
                .stream()
                .flatMap(condition -> askedBy(condition, Question.IS_SET));
        Stream<Asked> flags = source
                .getMergedRepeatableAnnotationAttributes(
                        ConditionalOnBooleanProperty.class, ConditionalOnBooleanProperties.class, false)
                .stream()
                .flatMap(condition -> askedBy(
                        condition,
                        condition.getBoolean("matchIfMissing") ? Question.IS_TRUE_OR_MISSING : Question.IS_TRUE));
        return Stream.concat(texts, flags);
    }

    /** The starter's conditions on its own properties have neither a {@code prefix} nor a {@code havingValue}. */
    private static Stream<Asked> askedBy(AnnotationAttributes condition, Question question) {
        return Stream.of("name", "value")
                .flatMap(attribute -> Stream.of(condition.getStringArray(attribute)))
                .filter(property -> property.startsWith("nats."))
                .map(property -> new Asked(property, question));
    }

    /** An import selector asks this, to decide whose {@code Connection} bean the application gets. */
    private static Stream<Asked> askedForOtherStarter(Map<String, ConditionAndOutcomes> sources) {
        return sources.get(CLIENT) instanceof ConditionAndOutcomes client
                        && client.isFullMatch()
                        && sources.containsKey(OTHER_STARTER)
                ? Stream.of(new Asked("nats.spring.server", Question.HAS_TEXT))
                : Stream.empty();
    }
}
