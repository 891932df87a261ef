package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.cache.NatsCacheConfiguration;
import dev.natsbroker.spring.cache.NatsCacheManager;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cache.CacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Auto-configuration for caches in NATS, which replace the caches that Spring Boot would set up.
 *
 * @since 0.1.0
 */
@AutoConfiguration(
        after = NatsAutoConfiguration.class,
        beforeName = "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration")
@ConditionalOnClass({CacheManager.class, KeyValueOperations.class})
@ConditionalOnBean(KeyValueOperations.class)
@ConditionalOnBooleanProperty("nats.cache.enabled")
public final class NatsCacheAutoConfiguration {

    /** The default configuration, for caches that no {@link NatsCacheCustomizer} configures individually. */
    @Bean
    @ConditionalOnMissingBean
    NatsCacheConfiguration natsCacheConfiguration(NatsProperties properties) {
        CacheProperties cache = properties.getCache();
        NatsCacheConfiguration configuration = NatsCacheConfiguration.defaults();
        if (cache.isBucketChosen()) {
            configuration = configuration.withBucket(cache.getBucket());
        }
        if (cache.getTimeToLive() != null) {
            configuration = configuration.withTimeToLive(cache.getTimeToLive());
        }
        return cache.isCacheNulls() ? configuration : configuration.withoutNulls();
    }

    @Bean
    @ConditionalOnMissingBean(CacheManager.class)
    NatsCacheManager cacheManager(
            KeyValueOperations keyValue,
            PayloadConverters converters,
            NatsCacheConfiguration defaults,
            NatsProperties properties,
            ObjectProvider<NatsCacheCustomizer> customizers) {
        Map<String, NatsCacheConfiguration> caches = properties.getCache().getNames().stream()
                .collect(Collectors.toMap(Function.identity(), name -> defaults));
        properties.getCache().getValueTypes().forEach((name, type) -> caches.put(name, typed(defaults, name, type)));
        customizers.orderedStream().forEach(customizer -> customizer.customize(caches, defaults));
        NatsCacheManager manager = new NatsCacheManager(keyValue, converters, defaults, caches);
        manager.setDynamic(properties.getCache().getNames().isEmpty());
        return manager;
    }

    private static NatsCacheConfiguration typed(NatsCacheConfiguration defaults, String name, String type) {
        try {
            return defaults.withValueType(ParameterizedTypeReference.forType(TypeName.parse(type)));
        } catch (IllegalArgumentException e) {
            throw new InvalidNatsPropertiesException(
                    "cache.value-types." + name,
                    type,
                    "it must be the full name of a class, such as org.example.Price or java.util.List<org.example.Price>",
                    e);
        }
    }
}
