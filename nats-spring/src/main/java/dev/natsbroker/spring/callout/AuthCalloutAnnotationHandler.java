package dev.natsbroker.spring.callout;

import dev.natsbroker.spring.config.AttributeResolver;
import dev.natsbroker.spring.config.ListenerAnnotationHandler;
import dev.natsbroker.spring.config.ListenerBean;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.Executor;
import org.apiguardian.api.API;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.Assert;

/**
 * Registers services for {@link AuthCallout}.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class AuthCalloutAnnotationHandler implements ListenerAnnotationHandler {
    /** Creates the handler. */
    public AuthCalloutAnnotationHandler() {}

    @Override
    public boolean isAnnotated(Class<?> targetClass) {
        return AnnotationUtils.isCandidateClass(targetClass, AuthCallout.class)
                && !ListenerBean.annotatedMethods(targetClass, AuthCallout.class)
                        .isEmpty();
    }

    @Override
    public void register(ListenerBean bean, NatsListenerEndpointRegistry registry) {
        bean.annotatedMethods(AuthCallout.class)
                .forEach((method, annotations) ->
                        annotations.forEach(annotation -> register(bean, method, annotation, registry)));
    }

    private static void register(
            ListenerBean bean, Method method, AuthCallout annotation, NatsListenerEndpointRegistry registry) {
        AttributeResolver values = bean.values();
        NatsListenerContainerFactory factory = bean.containerFactory(annotation.containerFactory());
        String connection = values.text("connection", annotation.connection());
        requireAlone(registry, factory.getConnections().get(connection).getName());
        AuthCalloutEndpoint endpoint = new AuthCalloutEndpoint(
                bean.idOf(annotation.id(), method, registry),
                bean.bean(),
                bean.invocableMethod(method),
                issuer(values, annotation));
        endpoint.setConnection(connection);
        endpoint.setQueue(values.text("queue", annotation.queue()));
        endpoint.setTimeout(values.duration("timeout", annotation.timeout()));
        if (!annotation.concurrency().isEmpty()) {
            endpoint.setConcurrency(Math.toIntExact(values.number("concurrency", annotation.concurrency(), 1)));
        }
        if (!annotation.autoStartup().isEmpty()) {
            endpoint.setAutoStartup(values.flag("autoStartup", annotation.autoStartup(), true));
        }
        Executor executor = values.optionalBean("executor", annotation.executor(), Executor.class);
        if (executor != null) {
            endpoint.setExecutor(executor);
        }
        registry.register(endpoint, factory);
    }

    /** With two services on the same server, it would be arbitrary which one decides a request. */
    private static void requireAlone(NatsListenerEndpointRegistry registry, String connection) {
        for (NatsListenerContainer other : registry.getContainers()) {
            Assert.state(
                    !other.getSources().equals(List.of(AuthCalloutEndpoint.SUBJECT))
                            || !other.getConnectionName().equals(connection),
                    () -> "'" + other.getId() + "' is already the auth callout on connection '" + connection
                            + "'; use only one @AuthCallout method, or name another connection");
        }
    }

    private static CalloutIssuer issuer(AttributeResolver values, AuthCallout annotation) {
        CalloutIssuer named = values.optionalBean("issuer", annotation.issuer(), CalloutIssuer.class);
        CalloutIssuer issuer = named == null
                ? values.getBeanFactory().getBeanProvider(CalloutIssuer.class).getIfUnique()
                : named;
        Assert.state(
                issuer != null,
                "There is no key to sign its responses with; set nats.auth-callout.issuer-seed, or add one bean of type "
                        + CalloutIssuer.class.getName());
        return issuer;
    }
}
