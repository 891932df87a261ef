package dev.natsbroker.autoconfigure.binding;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/** Names of the blocks that configure authentication and authorization. */
final class Names {
    static final ConfigurationPropertyName CLIENT = ConfigurationPropertyName.of("nats");
    static final ConfigurationPropertyName BROKER = CLIENT.append("broker");
    static final ConfigurationPropertyName AUTHORIZATION = BROKER.append("authorization");
    static final ConfigurationPropertyName ACCOUNTS = BROKER.append("accounts");
    static final ConfigurationPropertyName OIDC = CLIENT.append("auth-callout.oidc");
    static final ConfigurationPropertyName ROLES = OIDC.append("roles");

    private Names() {}

    /** Formats a name for error messages. Its own string form has map keys in lower case. */
    static String show(ConfigurationPropertyName name) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < name.getNumberOfElements(); i++) {
            String element = name.getElement(i, Form.ORIGINAL);
            if (name.chop(i + 1).isLastElementIndexed()) {
                text.append('[').append(element).append(']');
            } else {
                text.append(i == 0 ? "" : ".").append(element);
            }
        }
        return text.toString();
    }
}
