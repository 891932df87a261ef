package dev.natsbroker.spring.config;

import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.listener.AbstractNatsListenerContainer;
import dev.natsbroker.spring.listener.ListenerCall;
import dev.natsbroker.spring.listener.ListenerInterceptor;
import dev.natsbroker.spring.listener.ListenerInterceptors;
import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.NatsListenerErrorHandler;
import dev.natsbroker.spring.listener.method.ListenerArgumentResolver;
import dev.natsbroker.spring.listener.method.ListenerMethodFactory;
import dev.natsbroker.spring.support.SendInterceptor;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.convert.ConversionService;
import org.springframework.format.support.DefaultFormattingConversionService;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;
import org.springframework.util.Assert;
import org.springframework.validation.Validator;

/**
 * Creates containers for all kinds of listeners and holds the defaults for their endpoints. Configure it before the first listener is created;
 * afterwards it is only read. If it is a bean, its listeners get the application's {@link ListenerInterceptor} and {@link ListenerArgumentResolver}
 * beans.
 *
 * @since 0.1.0
 */
public final class NatsListenerContainerFactory implements BeanFactoryAware {
    /** The bean name of the default container factory. */
    public static final String BEAN_NAME = "natsListenerContainerFactory";

    private final NatsConnections connections;
    private final PayloadConverters converters;
    private final List<HandlerMethodArgumentResolver> argumentResolvers = new ArrayList<>();
    private ConversionService conversionService = new LazyConversionService(DefaultFormattingConversionService::new);
    private ListenerObservation observation = ListenerObservation.NONE;
    private Duration shutdownTimeout = Duration.ofSeconds(5);
    private Duration hangThreshold = NatsListenerContainer.DEFAULT_HANG_THRESHOLD;
    private JetStreamListenerDefaults jetStream = new JetStreamListenerDefaults();
    private boolean autoStartup = true;
    private boolean includeExceptionMessage;
    private int concurrency = 1;
    private long pendingMessagesMax = 512 * 1024L;
    private long pendingBytesMax = 64 * 1024 * 1024L;
    private @Nullable Validator validator;
    private @Nullable NatsListenerErrorHandler errorHandler;
    private @Nullable Executor executor;
    private @Nullable String queue;
    private @Nullable Duration timeout;
    private @Nullable ConfigurableBeanFactory beanFactory;

    /** Creates a factory with the given connections and converters. */
    public NatsListenerContainerFactory(NatsConnections connections, PayloadConverters converters) {
        this.connections = connections;
        this.converters = converters;
    }

    /** Creates a stopped container for {@code endpoint}. */
    public NatsListenerContainer createContainer(NatsListenerEndpoint endpoint) {
        NatsListenerContainer container = endpoint.createContainer(this);
        if (container instanceof AbstractNatsListenerContainer watched) {
            watched.setHangThreshold(hangThresholdOf(endpoint));
        }
        return container;
    }

    /** A handler may run as long as its timeout allows. */
    private Duration hangThresholdOf(NatsListenerEndpoint endpoint) {
        Duration allowed = endpoint instanceof AbstractNatsListenerEndpoint known ? known.timeout(this) : null;
        return allowed == null || hangThreshold.isZero() || allowed.compareTo(hangThreshold) < 0
                ? hangThreshold
                : allowed;
    }

    /**
     * Creates a listener method factory that uses this factory's converters, validator and argument resolvers.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public ListenerMethodFactory createMethodFactory() {
        List<HandlerMethodArgumentResolver> resolvers = new ArrayList<>(argumentResolvers);
        resolvers.addAll(beansOf(ListenerArgumentResolver.class));
        return new ListenerMethodFactory(converters, conversionService, validator, resolvers, beanFactory);
    }

    /** Null if the application has none. */
    @Nullable
    ListenerInterceptors interceptors(String listenerId, ListenerCall.Kind kind) {
        return ListenerInterceptors.of(listenerId, kind, beansOf(ListenerInterceptor.class));
    }

    /** Looked up for each listener, and not injected: these beans may depend on this factory, and they also apply to an application's own. */
    private <T> List<T> beansOf(Class<T> type) {
        return beanFactory == null
                ? List.of()
                : beanFactory.getBeanProvider(type).orderedStream().toList();
    }

    @Override
    public void setBeanFactory(BeanFactory beanFactory) {
        this.beanFactory = beanFactory instanceof ConfigurableBeanFactory configurable ? configurable : null;
    }

    @Nullable
    BeanFactory beanFactory() {
        return beanFactory;
    }

    SendInterceptors sendInterceptors() {
        return beanFactory == null
                ? SendInterceptors.NONE
                : SendInterceptors.ofBeans(beanFactory.getBeanProvider(SendInterceptor.class));
    }

    /** The connections by name. */
    public NatsConnections getConnections() {
        return connections;
    }

    /** Returns the converters that read message payloads and write replies. */
    public PayloadConverters getConverters() {
        return converters;
    }

    /** Sets the conversion service that converts headers and subject tokens to argument types. */
    public void setConversionService(ConversionService conversionService) {
        this.conversionService = conversionService;
    }

    /** Sets the validator for arguments annotated with {@code @Valid} or {@code @Validated}; none by default. */
    public void setValidator(@Nullable Validator validator) {
        this.validator = validator;
    }

    /** See {@link #setValidator}. */
    public @Nullable Validator getValidator() {
        return validator;
    }

    /** Sets the defaults for JetStream listeners. */
    public void setJetStream(JetStreamListenerDefaults jetStream) {
        this.jetStream = jetStream;
    }

    /** See {@link #setJetStream}. */
    public JetStreamListenerDefaults getJetStream() {
        return jetStream;
    }

    /** Adds argument resolvers that take precedence over the {@link ListenerArgumentResolver} beans and the built-in ones. */
    public void addArgumentResolvers(List<? extends HandlerMethodArgumentResolver> resolvers) {
        argumentResolvers.addAll(resolvers);
    }

    /** Sets the error handler for listeners that do not specify one; by default, failures are logged and an error reply is sent. */
    public void setErrorHandler(@Nullable NatsListenerErrorHandler errorHandler) {
        this.errorHandler = errorHandler;
    }

    /** See {@link #setErrorHandler}. */
    public @Nullable NatsListenerErrorHandler getErrorHandler() {
        return errorHandler;
    }

    /** Sets whether error replies and service statistics reveal the message of an unexpected exception; false by default. */
    public void setIncludeExceptionMessage(boolean includeExceptionMessage) {
        this.includeExceptionMessage = includeExceptionMessage;
    }

    /** See {@link #setIncludeExceptionMessage}. */
    public boolean isIncludeExceptionMessage() {
        return includeExceptionMessage;
    }

    /**
     * Sets the executor that runs the handlers, e.g. on virtual threads. Without one, handlers run on the receiving thread or, if the
     * concurrency is above 1, on the listener's own threads.
     */
    public void setExecutor(@Nullable Executor executor) {
        this.executor = executor;
    }

    /** See {@link #setExecutor}. */
    public @Nullable Executor getExecutor() {
        return executor;
    }

    /** Sets the maximum number of concurrent handler invocations per listener; the default of 1 preserves message order. */
    public void setConcurrency(int concurrency) {
        Assert.isTrue(concurrency > 0, () -> "concurrency is " + concurrency + ", allowed is 1 or more");
        this.concurrency = concurrency;
    }

    /** See {@link #setConcurrency}. */
    public int getConcurrency() {
        return concurrency;
    }

    /** Sets the queue group for listeners that do not specify one; null, the default, for none. */
    public void setQueue(@Nullable String queue) {
        this.queue = queue;
    }

    /** See {@link #setQueue}. */
    public @Nullable String getQueue() {
        return queue;
    }

    /** Sets the timeout after which a handler is interrupted; null, the default, for no limit. */
    public void setTimeout(@Nullable Duration timeout) {
        this.timeout = timeout;
    }

    /** See {@link #setTimeout}. */
    public @Nullable Duration getTimeout() {
        return timeout;
    }

    /**
     * Sets how long a call of a handler may run before its listener reports it as hung; 5 minutes by default, zero for no limit. A listener's
     * timeout applies instead if it is longer.
     */
    public void setHangThreshold(Duration hangThreshold) {
        this.hangThreshold = hangThreshold;
    }

    /** See {@link #setHangThreshold}. */
    public Duration getHangThreshold() {
        return hangThreshold;
    }

    /** Sets the maximum time to wait for running handlers when their listener stops; 5 s by default. */
    public void setShutdownTimeout(Duration shutdownTimeout) {
        this.shutdownTimeout = shutdownTimeout;
    }

    /** See {@link #setShutdownTimeout}. */
    public Duration getShutdownTimeout() {
        return shutdownTimeout;
    }

    /** Sets whether listeners start with the application context unless they specify otherwise; true by default. */
    public void setAutoStartup(boolean autoStartup) {
        this.autoStartup = autoStartup;
    }

    /** See {@link #setAutoStartup}. */
    public boolean isAutoStartup() {
        return autoStartup;
    }

    /**
     * Sets the pending limits of core listeners, above which the client library drops messages (slow consumer).
     *
     * @param messagesMax number of messages, 0 for no limit; 524,288 by default
     * @param bytesMax number of bytes, 0 for no limit; 64 MiB by default
     */
    public void setPendingLimits(long messagesMax, long bytesMax) {
        this.pendingMessagesMax = messagesMax;
        this.pendingBytesMax = bytesMax;
    }

    /** See {@link #setPendingLimits}. */
    public long getPendingMessagesMax() {
        return pendingMessagesMax;
    }

    /** See {@link #setPendingLimits}. */
    public long getPendingBytesMax() {
        return pendingBytesMax;
    }

    /** Sets the observation for message processing; none by default. */
    public void setObservation(ListenerObservation observation) {
        this.observation = observation;
    }

    /** See {@link #setObservation}. */
    public ListenerObservation getObservation() {
        return observation;
    }
}
