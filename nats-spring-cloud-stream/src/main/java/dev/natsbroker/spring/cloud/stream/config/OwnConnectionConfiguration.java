package dev.natsbroker.spring.cloud.stream.config;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsConnectionDetails;
import dev.natsbroker.autoconfigure.client.NatsProperties;
import dev.natsbroker.autoconfigure.client.PropertiesNatsConnectionDetails;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.support.SendInterceptor;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

/** The binder's own connection, templates and listeners, if no parent context has them. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean(NatsConnections.class)
@Import(NatsAutoConfiguration.class)
class OwnConnectionConfiguration {
    /** Bean name under which Spring Cloud Stream exposes the application context to separate binder contexts. */
    private static final String APPLICATION = "outerContext";

    /** The application's interceptors, which a separate context does not inherit; null if it has none. */
    @Bean
    @Lazy
    @Nullable
    SendInterceptor natsBinderSendInterceptors(ListableBeanFactory beans) {
        List<SendInterceptor> all = beans.containsBean(APPLICATION)
                ? beans.getBean(APPLICATION, ListableBeanFactory.class)
                        .getBeanProvider(SendInterceptor.class)
                        .orderedStream()
                        .toList()
                : List.of();
        return all.isEmpty() ? null : (subject, headers) -> all.forEach(each -> each.intercept(subject, headers));
    }

    /** Nested, so that it is processed before the imported configuration, which defines connection details only if there are none. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingBean(NatsConnectionDetails.class)
    @EnableConfigurationProperties(NatsProperties.class)
    static class DetailsConfiguration {
        @Bean
        NatsConnectionDetails natsBinderConnectionDetails(
                NatsProperties properties, ObjectProvider<SslBundles> sslBundles, ListableBeanFactory beans) {
            NatsConnectionDetails known = detailsOfApplication(beans);
            boolean knowsBetter = known != null
                    && known.getClass() != PropertiesNatsConnectionDetails.class
                    && (known.isForAllConnections() || properties.getServers().isEmpty());
            return known != null && knowsBetter
                    ? known
                    : new PropertiesNatsConnectionDetails(properties, sslBundles.getIfAvailable());
        }

        private static @Nullable NatsConnectionDetails detailsOfApplication(ListableBeanFactory beans) {
            return beans.containsBean(APPLICATION)
                    ? beans.getBean(APPLICATION, ListableBeanFactory.class)
                            .getBeanProvider(NatsConnectionDetails.class)
                            .getIfAvailable()
                    : null;
        }
    }
}
