package dev.natsbroker.spring.cloud.stream.properties;

import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.stream.binder.AbstractExtendedBindingProperties;
import org.springframework.cloud.stream.binder.BinderSpecificPropertiesProvider;

/** NATS-specific binding properties, by binding name. */
@ConfigurationProperties("spring.cloud.stream.nats")
public class NatsExtendedBindingProperties
        extends AbstractExtendedBindingProperties<
                NatsConsumerProperties, NatsProducerProperties, NatsBindingProperties> {
    /** Prefix of the defaults for all bindings. */
    public static final String DEFAULTS_PREFIX = "spring.cloud.stream.nats.default";

    @Override
    public String getDefaultsPrefix() {
        return DEFAULTS_PREFIX;
    }

    /** Options of single bindings, such as orders-in-0. */
    @Override
    public Map<String, NatsBindingProperties> getBindings() {
        return doGetBindings();
    }

    @Override
    public Class<? extends BinderSpecificPropertiesProvider> getExtendedPropertiesEntryClass() {
        return NatsBindingProperties.class;
    }
}
