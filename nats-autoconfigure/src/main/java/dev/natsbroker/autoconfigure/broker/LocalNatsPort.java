package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.NatsBroker;
import java.util.Map;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Exposes the broker's port in the environment as {@value #PROPERTY}, and its MQTT port as {@value #MQTT_PROPERTY}. */
final class LocalNatsPort implements ApplicationListener<NatsBrokerStartedEvent> {
    static final String PROPERTY = "local.nats.port";
    static final String MQTT_PROPERTY = "local.mqtt.port";

    private static final String SOURCE = "natsBrokerPort";

    private final ConfigurableEnvironment environment;

    LocalNatsPort(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public void onApplicationEvent(NatsBrokerStartedEvent event) {
        tell(event.getBroker());
    }

    void tell(NatsBroker broker) {
        Map<String, Object> ports = broker.options().mqtt().enabled()
                ? Map.of(PROPERTY, broker.port(), MQTT_PROPERTY, broker.mqttPort())
                : Map.of(PROPERTY, broker.port());
        environment.getPropertySources().addFirst(new MapPropertySource(SOURCE, ports));
    }
}
