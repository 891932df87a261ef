package dev.natsbroker.app;

import dev.natsbroker.broker.config.MonitorOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Fits the properties to an application context whose only port is the broker's monitoring port. Immutable. */
final class ContextSettings {
    private static final String SERVER_PORT = "server.port";
    private static final String MANAGEMENT_PORT = "management.server.port";
    private static final String APPLICATION_TYPE = "spring.main.web-application-type";

    /** Default properties, which all of Spring's own sources override. */
    private static final Map<String, Object> DEFAULTS = Map.of(
            "management.endpoints.web.exposure.include", "health,info,prometheus",
            "management.endpoint.health.show-components", "always",
            "management.info.env.enabled", "true");

    private final SpringProperties properties;
    /** 0 for none, and -1 for a random one. */
    private final int port;

    ContextSettings(SpringProperties properties, MonitorOptions monitor) {
        this.properties = properties;
        this.port = monitor.httpsPort() != 0 ? monitor.httpsPort() : monitor.httpPort();
    }

    boolean servesPages() {
        return port != 0 && !valueOf(APPLICATION_TYPE).equalsIgnoreCase("none");
    }

    /**
     * Refuses to serve Actuator more widely than the properties ask for.
     *
     * @throws UnusableOptionsException if they give it a port, an address or TLS of its own
     */
    void requireMonitoringPort() {
        if (!servesPages() || isActuatorOff()) {
            return;
        }
        String wanted = valueOf(MANAGEMENT_PORT);
        String shared = valueOf(SERVER_PORT).isEmpty() ? "8080" : valueOf(SERVER_PORT);
        if (!wanted.isEmpty() && !isMonitoringPort(MANAGEMENT_PORT) && (!wanted.equals(shared) || wanted.equals("0"))) {
            throw refusal(MANAGEMENT_PORT, "nats.broker.http-port");
        }
        if (!valueOf("management.server.address").isEmpty()) {
            throw refusal("management.server.address", "nats.broker.http-host");
        }
        if (valueOf("management.server.ssl.enabled").equalsIgnoreCase("true")) {
            throw refusal("management.server.ssl.enabled", "nats.broker.https-port and nats.broker.tls.bundle");
        }
    }

    private UnusableOptionsException refusal(String name, String instead) {
        return new UnusableOptionsException(name + " is " + valueOf(name)
                + ", but Actuator is served on the monitoring port: remove it, and set " + instead);
    }

    /** One line for each property that has no effect. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        for (String name : properties.names(name -> !isInEffect(CommonProperties.plain(name)))) {
            CommonProperties.warningAbout(name, properties.isAmbient(name)).ifPresent(warnings::add);
        }
        List<String> ofActuator = properties.names(CommonProperties::isOfActuator);
        if (port == 0 && !ofActuator.isEmpty()) {
            warnings.add(String.join(", ", ofActuator)
                    + " has no effect: Actuator needs the monitoring port; set nats.broker.http-port");
        }
        String type = valueOf(APPLICATION_TYPE);
        if (!type.isEmpty() && !type.equalsIgnoreCase(applicationType())) {
            warnings.add(APPLICATION_TYPE + " has no effect: nats.broker.http-port decides whether Actuator is served");
        }
        return warnings;
    }

    private boolean isInEffect(String name) {
        return switch (name) {
            case SERVER_PORT -> isMonitoringPort(name);
            case MANAGEMENT_PORT -> isMonitoringPort(name) || isActuatorOff();
            default -> false;
        };
    }

    private boolean isMonitoringPort(String name) {
        return port > 0 && valueOf(name).equals(Integer.toString(port));
    }

    private boolean isActuatorOff() {
        return valueOf(MANAGEMENT_PORT).startsWith("-");
    }

    private String applicationType() {
        return servesPages() ? "reactive" : "none";
    }

    /** The properties with the server's defaults. They are a copy, because a renewal binds the original again. */
    ConfigurableEnvironment environment() {
        ConfigurableEnvironment copy = new AbstractEnvironment() {};
        copy.merge(properties.environment());
        copy.getPropertySources().addFirst(new MapPropertySource("monitoringPort", overrides()));
        copy.getPropertySources().addLast(new MapPropertySource("defaultProperties", DEFAULTS));
        ConfigurationPropertySources.attach(copy);
        return copy;
    }

    private Map<String, Object> overrides() {
        Map<String, Object> overrides = new HashMap<>();
        overrides.put(APPLICATION_TYPE, applicationType());
        overrides.put(SERVER_PORT, Math.max(0, port));
        if (!isActuatorOff()) {
            overrides.put(MANAGEMENT_PORT, port > 0 ? port : "");
        }
        return overrides;
    }

    private String valueOf(String name) {
        return properties.environment().resolvePlaceholders("${" + name + ":}").strip();
    }
}
