package dev.natsbroker.autoconfigure.broker;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Creates the broker's properties bean from {@link BoundProperties}. Spring Boot's own binder cannot be given other sources, and registering
 * converters with it would also change how the application's properties are read. Used by the thread that creates the beans.
 */
final class BrokerBinding implements ConfigurationPropertiesBindHandlerAdvisor {
    private final ConfigurableEnvironment environment;
    private @Nullable BoundProperties bound;

    BrokerBinding(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    /** For beans that depend on {@link NatsBrokerProperties}. */
    BoundProperties bound() {
        return Objects.requireNonNull(bound, "the properties of the broker have not been bound yet");
    }

    /** The values of all properties, with those of this bean for the released ones. */
    OptionProperties valuesWith(NatsBrokerProperties bean) {
        return new OptionProperties(bean, bound().values().others());
    }

    @Override
    public BindHandler apply(BindHandler parent) {
        return new AbstractBindHandler(parent) {
            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                if (!isOfBroker(name, target)) {
                    return super.onStart(name, target, context);
                }
                if (bound == null) {
                    bound = BoundProperties.bind(context.getSources(), placeholders(context), parent);
                }
                return null; // Spring Boot then binds nothing and calls onCreate
            }

            @Override
            public Object onCreate(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
                if (!isOfBroker(name, target)) {
                    return super.onCreate(name, target, context, result);
                }
                return bound().values().released();
            }

            @Override
            public void onFinish(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
                    throws Exception {
                if (!isOfBroker(name, target)) {
                    super.onFinish(name, target, context, result);
                }
            }
        };
    }

    /** A {@code PropertySourcesPlaceholderConfigurer} may have sources that the environment lacks. */
    private PlaceholdersResolver placeholders(BindContext context) {
        List<PropertySource<?>> sources = new ArrayList<>();
        environment.getPropertySources().forEach(sources::add);
        for (ConfigurationPropertySource source : context.getSources()) {
            if (source.getUnderlyingSource() instanceof PropertySource<?> underlying) {
                sources.add(underlying);
            }
        }
        return new PropertySourcesPlaceholdersResolver(sources);
    }

    private static boolean isOfBroker(ConfigurationPropertyName name, Bindable<?> target) {
        return name.equals(WrittenName.ROOT) && target.getType().toClass() == NatsBrokerProperties.class;
    }
}
