package dev.natsbroker.app;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * The variables that Kubernetes and Docker set in every container for each service of its network. For a service named {@code nats-broker} one
 * of them is {@code NATS_BROKER_PORT=tcp://10.0.0.5:4222}, which is not a setting of this server.
 */
final class ServiceLinks {
    private static final Pattern ADDRESS = Pattern.compile("(tcp|udp|sctp)://.*");
    private static final Pattern NAME =
            Pattern.compile(".*_SERVICE_(HOST|PORT(_.*)?)|.*_PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?");

    private ServiceLinks() {}

    static boolean isServiceLink(String variable, String value) {
        return NAME.matcher(variable).matches()
                || variable.endsWith("_PORT") && ADDRESS.matcher(value).matches();
    }

    /** Removes these variables from Spring's property sources. */
    static void hideFrom(ConfigurableEnvironment environment) {
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        PropertySource<?> variables = environment.getPropertySources().get(name);
        if (variables instanceof SystemEnvironmentPropertySource source) {
            environment
                    .getPropertySources()
                    .replace(name, new SystemEnvironmentPropertySource(name, without(source.getSource())));
        }
    }

    private static Map<String, Object> without(Map<String, Object> variables) {
        Map<String, Object> others = new LinkedHashMap<>(variables);
        others.entrySet().removeIf(each -> isServiceLink(each.getKey(), String.valueOf(each.getValue())));
        return others;
    }
}
