package dev.natsbroker.spring.callout;

import dev.natsbroker.spring.config.CoreListenerEndpoint;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.config.NatsListenerEndpoint;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.method.ListenerMethod;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.Assert;

/**
 * Endpoint for an auth callout method. Configure it, then add it to the listener registry.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class AuthCalloutEndpoint implements NatsListenerEndpoint {
    private static final Logger log = LoggerFactory.getLogger(AuthCalloutEndpoint.class);

    /** The subject on which servers send authorization requests. */
    public static final String SUBJECT = "$SYS.REQ.USER.AUTH";

    /** The default queue group. */
    public static final String DEFAULT_QUEUE = "auth-callout";

    /** Clients are independent of each other: one slow request must not block the rest. */
    private static final int DEFAULT_CONCURRENCY = 8;

    private final CoreListenerEndpoint listener;
    private final Object bean;
    private final Method method;
    private final CalloutIssuer issuer;

    /**
     * Creates an endpoint for the given method.
     *
     * @param bean the target bean, possibly a proxy
     * @param method takes an {@link AuthRequest} and returns an {@link AuthDecision}, synchronously or asynchronously
     * @param issuer signs the responses
     */
    public AuthCalloutEndpoint(String id, Object bean, Method method, CalloutIssuer issuer) {
        this.listener = new CoreListenerEndpoint(id, List.of(SUBJECT));
        this.bean = bean;
        this.method = method;
        this.issuer = issuer;
        // The request has no user or tenant yet, so an interceptor that requires one would refuse every login.
        // The reply is for the server.
        listener.setKind(null);
        listener.setQueue(DEFAULT_QUEUE);
        listener.setConcurrency(DEFAULT_CONCURRENCY);
    }

    @Override
    public String getId() {
        return listener.getId();
    }

    /** Name of the connection; empty means the default one. */
    public void setConnection(String connection) {
        listener.setConnection(connection);
    }

    /** Sets the queue group: each authorization request is delivered to only one service of the group. */
    public void setQueue(String queue) {
        listener.setQueue(queue);
    }

    /** Sets the maximum number of authorization requests processed concurrently. */
    public void setConcurrency(int concurrency) {
        listener.setConcurrency(concurrency);
    }

    /** Sets the executor that runs the method. */
    public void setExecutor(Executor executor) {
        listener.setExecutor(executor);
    }

    /** Sets the timeout for a decision; null to use the container factory's default. */
    public void setTimeout(@Nullable Duration timeout) {
        listener.setTimeout(timeout);
    }

    /** Whether to start automatically with the application context; null to use the container factory's default. */
    public void setAutoStartup(@Nullable Boolean autoStartup) {
        listener.setAutoStartup(autoStartup);
    }

    @Override
    public NatsListenerContainer createContainer(NatsListenerContainerFactory defaults) {
        ListenerMethod called = defaults.createMethodFactory().create(bean, method, AuthRequest.class);
        Assert.isTrue(
                called.hasResult(),
                () -> called.getShortLogMessage() + " does not return a decision; it must return an "
                        + AuthDecision.class.getName());
        // The server configuration needs the public keys, which cannot be read off the seeds.
        log.info("Auth callout '{}' serves auth_callout with issuer {}{}", getId(), issuer.getPublicKey(), xkey());
        CalloutHandler handler = new CalloutHandler(getId(), called, issuer);
        listener.setHandler(handler);
        listener.setErrorHandler(handler);
        return defaults.createContainer(listener);
    }

    private String xkey() {
        return issuer.getPublicXkey() == null ? "" : " and xkey " + issuer.getPublicXkey();
    }
}
