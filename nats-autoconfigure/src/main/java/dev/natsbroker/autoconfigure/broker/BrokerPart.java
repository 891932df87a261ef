package dev.natsbroker.autoconfigure.broker;

import java.util.List;
import org.springframework.core.env.Environment;

/** The groups of beans that the broker's conditions decide on, each within the one before. */
enum BrokerPart {
    BROKER("a broker", NatsBrokerAutoConfiguration.class, BrokerBinding.class, NatsBrokerProperties.class),
    EMBEDDING("an embedded broker", EmbeddedBrokerConfiguration.class),
    CONNECTION("a connection to the embedded broker", EmbeddedBrokerConfiguration.ClientConfiguration.class);

    private final String description;
    private final List<Class<?>> classes;

    BrokerPart(String description, Class<?>... classes) {
        this.description = description;
        this.classes = List.of(classes);
    }

    String description() {
        return description;
    }

    /** Whether this class, or one that it is nested in, defines beans of this part. */
    boolean includes(String className) {
        return classes.stream()
                .map(Class::getName)
                .anyMatch(name -> className.equals(name) || className.startsWith(name + "$"));
    }

    boolean isWantedIn(Environment environment) {
        return switch (this) {
            case BROKER ->
                "true".equalsIgnoreCase(environment.getProperty("nats.broker.enabled"))
                        || EmbeddedMode.isInUse(environment);
            case EMBEDDING -> BROKER.isWantedIn(environment) && EmbeddedMode.of(environment) != EmbeddedMode.FALSE;
            case CONNECTION -> EmbeddedMode.isInUse(environment);
        };
    }
}
