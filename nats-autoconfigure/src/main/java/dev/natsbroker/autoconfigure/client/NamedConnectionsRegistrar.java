package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.core.ConnectionProxy;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import dev.natsbroker.spring.object.ObjectStoreTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.springframework.beans.factory.BeanRegistrar;
import org.springframework.beans.factory.BeanRegistry;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Registers a connection and templates for each {@code nats.connections.<name>}, under the bean names {@code <name>NatsConnectionFactory},
 * {@code <name>NatsConnection}, {@code <name>NatsTemplate}, {@code <name>JetStreamTemplate}, {@code <name>KeyValueTemplate} and
 * {@code <name>ObjectStoreTemplate}, to be injected by qualifier. Injection by type alone yields the beans of the default connection.
 */
final class NamedConnectionsRegistrar implements BeanRegistrar {
    private static final String FACTORY = "NatsConnectionFactory";

    @Override
    public void register(BeanRegistry registry, Environment environment) {
        names(environment).forEach(name -> register(registry, name));
    }

    static Set<String> names(Environment environment) {
        BindResult<Map<String, NatsConnectionProperties>> connections = Binder.get(environment)
                .bind("nats.connections", Bindable.mapOf(String.class, NatsConnectionProperties.class));
        return connections.isBound() ? connections.get().keySet() : Set.of();
    }

    private static void register(BeanRegistry registry, String name) {
        if (name.equals(NatsConnections.DEFAULT)) {
            throw new InvalidNatsPropertiesException(
                    "connections.default",
                    "set",
                    "the options of the default connection belong directly under nats",
                    null);
        }
        registry.registerBean(
                name + FACTORY,
                DefaultNatsConnectionFactory.class,
                spec -> spec.fallback()
                        .supplier(
                                beans -> beans.bean(ConnectionAssembly.class).factory(name, properties(beans, name))));
        registerLazily(
                registry,
                name + "NatsTemplate",
                NatsTemplate.class,
                beans ->
                        beans.bean(TemplateAssembly.class).natsTemplate(factory(beans, name), properties(beans, name)));
        registerLazily(
                registry,
                name + "JetStreamTemplate",
                JetStreamTemplate.class,
                beans -> beans.bean(TemplateAssembly.class)
                        .jetStreamTemplate(
                                factory(beans, name),
                                beans.bean(NatsProperties.class).getJetstream()));
        registerLazily(
                registry,
                name + "KeyValueTemplate",
                KeyValueTemplate.class,
                beans -> new KeyValueTemplate(factory(beans, name), beans.bean(PayloadConverters.class)));
        registerLazily(
                registry,
                name + "ObjectStoreTemplate",
                ObjectStoreTemplate.class,
                beans -> new ObjectStoreTemplate(factory(beans, name)));
        registerLazily(
                registry, name + "NatsConnection", Connection.class, beans -> ConnectionProxy.of(factory(beans, name)));
    }

    private static NatsConnectionProperties properties(BeanRegistry.SupplierContext beans, String name) {
        return Objects.requireNonNull(
                beans.bean(NatsProperties.class).getConnections().get(name));
    }

    static NatsConnectionFactory factory(BeanRegistry.SupplierContext beans, String name) {
        return beans.bean(name + FACTORY, NatsConnectionFactory.class);
    }

    /** Registers a bean that is created on demand, and that injection by type alone passes over. */
    static <T> void registerLazily(
            BeanRegistry registry, String name, Class<T> type, Function<BeanRegistry.SupplierContext, T> supplier) {
        registry.registerBean(name, type, spec -> spec.fallback().lazyInit().supplier(supplier));
    }
}
