package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.client.ClientClasses;
import dev.natsbroker.spring.config.CoreListenerEndpoint;
import dev.natsbroker.spring.config.NatsListenerContainerFactory;
import dev.natsbroker.spring.core.ConnectionSettings;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.NUID;
import io.nats.client.Options;
import io.nats.client.api.ServerInfo;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.ProxySelector;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.springframework.boot.autoconfigure.preinitialize.BackgroundPreinitializer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Preloads the classes that connecting and the first listener need, and reads annotations, on Spring Boot's background thread while the main
 * thread builds the application. Opens no connection and starts no thread.
 */
final class NatsBackgroundPreinitializer implements BackgroundPreinitializer {
    @Override
    public void preinitialize() throws Exception {
        // In a separate class, so that this one loads without the client library. Spring Boot ignores failures.
        Configuring.prepare();
        Connecting.prepare();
        Listening.prepare();
        Configuring.prepareBeans();
    }

    private static final class Configuring {
        /** Configurations with their own conditions refer to types that may be absent. */
        private static final List<Class<?>> UNCONDITIONAL = List.of(
                NatsAutoConfiguration.class,
                NatsTemplatesConfiguration.class,
                NatsTopologyConfiguration.class,
                NatsStoresConfiguration.class,
                NatsListenersConfiguration.class);

        /** Loads the types in the method signatures of the configurations. */
        static void prepare() {
            UNCONDITIONAL.forEach(ReflectionUtils::getDeclaredMethods);
        }

        /**
         * Scans the methods of configurations and their beans for annotations, as Spring does for all beans when it looks for event listeners.
         * Spring caches the results.
         */
        static void prepareBeans() {
            for (Class<?> configuration : UNCONDITIONAL) {
                prepareAnnotations(configuration);
                for (Method method : ReflectionUtils.getDeclaredMethods(configuration)) {
                    if (AnnotatedElementUtils.isAnnotated(method, Bean.class)) {
                        prepareAnnotations(method.getReturnType());
                    }
                }
            }
        }

        private static void prepareAnnotations(Class<?> type) {
            MethodIntrospector.selectMethods(
                    type, (Method method) -> AnnotatedElementUtils.hasAnnotation(method, EventListener.class));
        }
    }

    static final class Connecting {
        private static final String INFO =
                "INFO {\"server_id\":\"none\",\"version\":\"2.10.0\",\"max_payload\":1048576}";

        static void prepare() throws IOException {
            new Options.Builder().server(Options.DEFAULT_URL).build();
            new ServerInfo(INFO);
            // Initializes a secure random number generator.
            NUID.nextGlobal();
            ClientClasses.preload();
            ProxySelector.getDefault();
            new ScheduledThreadPoolExecutor(1).shutdownNow();
            try (Socket unconnected = new Socket()) {
                unconnected.setTcpNoDelay(true);
            }
        }
    }

    private static final class Listening {
        static void prepare() throws NoSuchMethodException {
            NatsProperties properties = new NatsProperties();
            ConnectionSettings settings = new ConnectionSettings(
                    properties.getStartup(),
                    properties.getStartupTimeout(),
                    properties.getReconnect().getDelay(),
                    properties.getDrainTimeout());
            DefaultNatsConnectionFactory connection = new DefaultNatsConnectionFactory(
                    NatsConnections.DEFAULT, () -> new Options.Builder().build(), settings);
            NatsListenerContainerFactory factory =
                    new NatsListenerContainerFactory(new NatsConnections(List.of(connection)), new PayloadConverters());
            CoreListenerEndpoint endpoint = new CoreListenerEndpoint("none", List.of("none"));
            endpoint.setMethod(new Listening(), Listening.class.getDeclaredMethod("on", byte[].class));
            factory.createContainer(endpoint);
        }

        @SuppressWarnings("UnusedMethod") // looked up by name
        void on(byte[] payload) {
            throw new IllegalStateException("Never called, with " + payload.length + " bytes or others");
        }
    }
}
