package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.autoconfigure.aot.StartupCheck;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport.ConditionAndOutcomes;
import org.springframework.core.env.Environment;
import org.springframework.javapoet.CodeBlock;

/** Records which parts of the broker Spring's AOT processing has built, and their beans, for {@link FrozenBroker}. */
final class BrokerAotProcessor implements BeanFactoryInitializationAotProcessor {
    @Override
    public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
            ConfigurableListableBeanFactory beans) {
        if (!isUpToProperties(beans)) {
            return null;
        }
        Environment environment = beans.getBean(Environment.class);
        CodeBlock built = Stream.of(BrokerPart.values())
                .filter(part -> part.isWantedIn(environment))
                .map(part -> CodeBlock.of("$S, new String[] {$L}", part.name(), namesOf(part, beans)))
                .collect(CodeBlock.joining(", "));
        return StartupCheck.of(FrozenBroker.class, CodeBlock.of("$T.of($L)", Map.class, built));
    }

    /** Not if the auto-configuration is excluded, lacks the engine, or has found the application's own broker. */
    private static boolean isUpToProperties(ConfigurableListableBeanFactory beans) {
        ConditionAndOutcomes outcomes = ConditionEvaluationReport.get(beans)
                .getConditionAndOutcomesBySource()
                .get(NatsBrokerAutoConfiguration.class.getName());
        return outcomes != null
                && outcomes.stream()
                        .allMatch(each -> each.getOutcome().isMatch()
                                || each.getCondition() instanceof NatsBrokerAutoConfiguration.OnWish);
    }

    private static CodeBlock namesOf(BrokerPart part, ConfigurableListableBeanFactory beans) {
        return Stream.of(beans.getBeanDefinitionNames())
                .filter(name -> part.includes(definingClassOf(beans.getBeanDefinition(name))))
                .map(name -> CodeBlock.of("$S", name))
                .collect(CodeBlock.joining(", "));
    }

    private static String definingClassOf(BeanDefinition definition) {
        return definition instanceof AnnotatedBeanDefinition annotated
                ? annotated.getMetadata().getClassName()
                : String.valueOf(definition.getBeanClassName());
    }
}
