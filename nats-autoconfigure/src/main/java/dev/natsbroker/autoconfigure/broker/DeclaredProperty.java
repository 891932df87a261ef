package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.broker.config.AuthorizationKeys;
import dev.natsbroker.broker.config.ClusterKeys;
import dev.natsbroker.broker.config.Declarations;
import dev.natsbroker.broker.config.GatewayKeys;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.PropertyForm;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.unit.DataSize;

/**
 * A property that follows from the declaration of an option.
 *
 * @param name the name below {@code nats.broker}
 */
record DeclaredProperty(String name, Declaration<?> option) {

    static final Declaration<?> OCSP_PEER =
            Objects.requireNonNull(Declarations.tlsKeys().find("ocsp_peer"));
    static final Declaration<?> KNOWN_URLS =
            Objects.requireNonNull(Declarations.tlsKeys().find("verify_cert_and_check_known_urls"));

    /**
     * Trusted proxy.
     *
     * @param key Public NKey.
     */
    record Proxy(String key) {}

    /** The properties of all options. A {@code tls} block counts as one, beside the keys that its record lacks. */
    static List<DeclaredProperty> all() {
        List<DeclaredProperty> all = new ArrayList<>();
        for (Declaration<?> option : Declarations.all()) {
            if (option.property() != null) {
                all.addAll(of(option.property(), option));
            }
        }
        for (Declaration<?> port : Declarations.tlsOfPorts()) {
            all.addAll(of(ocspPeerOf(port), OCSP_PEER));
            if (isForServers(port)) {
                all.add(new DeclaredProperty(knownUrlsOf(port), KNOWN_URLS));
            }
        }
        return all;
    }

    /** The property of an option, or those of its fields. */
    static List<DeclaredProperty> of(String name, Declaration<?> option) {
        OptionBlock fields = option.type().fields();
        return fields == null
                ? List.of(new DeclaredProperty(name, option))
                : fields.declarations().stream()
                        .map(field -> new DeclaredProperty(name + "." + field.property(), field))
                        .toList();
    }

    /** For MQTT and the console, the manual also allows it beside {@code tls}, and configurations follow that. */
    static String ocspPeerOf(Declaration<?> tls) {
        return (tls.property() + ".ocsp-peer").replaceFirst("^(mqtt|console)\\.tls", "$1");
    }

    static String knownUrlsOf(Declaration<?> tls) {
        return tls.property() + ".verify-cert-and-check-known-urls";
    }

    static boolean isForServers(Declaration<?> tls) {
        return tls == ClusterKeys.TLS || tls == GatewayKeys.TLS;
    }

    /** The type that it is bound to, unless {@link NatsBrokerProperties} has it. */
    ResolvableType type() {
        Class<?> type = option.type().propertyType();
        PropertyForm form = option.type().form();
        if (form == PropertyForm.SIZE || form == PropertyForm.SIGNED_SIZE) {
            return ResolvableType.forClass(DataSize.class);
        } else if (type == List.class) {
            return ResolvableType.forClassWithGenerics(
                    type, option == AuthorizationKeys.TRUSTED_PROXIES ? Proxy.class : String.class);
        } else if (type == Map.class) {
            return ResolvableType.forClassWithGenerics(type, String.class, String.class);
        }
        if (option.defaultValue() != null && ClassUtils.isPrimitiveWrapper(type)) {
            return ResolvableType.forClass(
                    MethodType.methodType(type).unwrap().returnType()); // so that an empty value is an error
        }
        return ResolvableType.forClass(type == TlsOptions.class ? NatsBrokerProperties.Tls.class : type);
    }
}
