package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.autoconfigure.aot.FrozenConditions;
import java.util.Map;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.env.Environment;

/**
 * Decides at the start what Spring's AOT processing has decided during the build: it removes the parts of the broker that the properties no longer
 * ask for. A part that the build has left out cannot be added, so the start is refused.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class FrozenBroker implements BeanDefinitionRegistryPostProcessor {
    private static final String EMBEDDED_DETAILS = "embeddedNatsConnectionDetails";
    private static final String NOTICE = OverruledBrokerAutoConfiguration.class.getName();

    private final Environment environment;
    private final Map<String, String[]> built;

    /** Called by generated code, with the names of the beans of each part that was built. */
    public FrozenBroker(Environment environment, Map<String, String[]> built) {
        this.environment = environment;
        this.built = built;
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        boolean hadDetails = registry.containsBeanDefinition(EMBEDDED_DETAILS);
        for (BrokerPart part : BrokerPart.values()) {
            String[] beans = built.get(part.name());
            boolean isWanted = part.isWantedIn(environment);
            if (isWanted && beans == null) {
                throw refusalOf(part);
            }
            if (!isWanted && beans != null) {
                Stream.of(beans).filter(registry::containsBeanDefinition).forEach(registry::removeBeanDefinition);
            }
        }
        if (hadDetails && !registry.containsBeanDefinition(EMBEDDED_DETAILS)) {
            registry.registerBeanDefinition(
                    "natsConnectionDetails", EmbeddedBrokerConnectionDetails.replacement((BeanFactory) registry));
        }
        updateNotice(registry);
    }

    private IllegalStateException refusalOf(BrokerPart part) {
        return FrozenConditions.refusal("nats.broker.enabled="
                + environment.getProperty("nats.broker.enabled", "false") + " and nats.broker.embedded="
                + environment.getProperty("nats.broker.embedded", "false")
                + (EmbeddedMode.namesServers(environment) ? " with" : " without") + " nats.servers ask for "
                + part.description() + ", which the build has left out");
    }

    private void updateNotice(BeanDefinitionRegistry registry) {
        if (registry.containsBeanDefinition(NOTICE)) {
            registry.removeBeanDefinition(NOTICE);
        }
        if (EmbeddedMode.isOverruled(environment)) {
            registry.registerBeanDefinition(
                    NOTICE,
                    new RootBeanDefinition(
                            OverruledBrokerAutoConfiguration.class, OverruledBrokerAutoConfiguration::new));
        }
    }
}
