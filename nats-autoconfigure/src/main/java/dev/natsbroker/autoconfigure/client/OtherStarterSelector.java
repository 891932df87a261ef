package dev.natsbroker.autoconfigure.client;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.StringUtils;

/**
 * Lets {@code io.nats:nats-spring} define the {@code Connection} bean first if it has a server, so the code that uses that bean keeps its server and
 * login. A fixed order would not do: without a server, its bean is null.
 */
final class OtherStarterSelector implements ImportSelector {
    private static final String CONFIGURATION = "io.nats.spring.boot.autoconfigure.NatsAutoConfiguration";

    private final Environment environment;
    private final ConditionEvaluationReport report;

    OtherStarterSelector(Environment environment, BeanFactory beans) {
        this.environment = environment;
        this.report = ConditionEvaluationReport.get((ConfigurableListableBeanFactory) beans);
    }

    @Override
    public String[] selectImports(AnnotationMetadata importer) {
        return isCandidate() && StringUtils.hasText(environment.getProperty("nats.spring.server"))
                ? new String[] {CONFIGURATION}
                : new String[0];
    }

    /** Its class alone does not tell: it may be excluded, or registered in a way that Spring Boot no longer reads. */
    private boolean isCandidate() {
        return report.getUnconditionalClasses().contains(CONFIGURATION);
    }
}
