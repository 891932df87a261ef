package dev.natsbroker.test.autoconfigure;

import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.test.context.filter.annotation.StandardAnnotationCustomizableTypeExcludeFilter;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.classreading.MetadataReader;
import org.springframework.core.type.classreading.MetadataReaderFactory;
import org.springframework.util.ClassUtils;

/** Excludes all components that are unrelated to NATS. */
final class NatsTypeExcludeFilter extends StandardAnnotationCustomizableTypeExcludeFilter<NatsTest> {
    private static final String PREFIX = "dev.natsbroker.spring.";

    /** Referenced by name, since not all of them need be on the class path. */
    private static final Set<String> OF_METHODS = Set.of(
            PREFIX + "annotation.Subscribe",
            PREFIX + "annotation.Subscribes",
            PREFIX + "annotation.JetStreamListener",
            PREFIX + "annotation.JetStreamListeners",
            PREFIX + "annotation.KeyValueListener",
            PREFIX + "annotation.KeyValueListeners",
            PREFIX + "callout.AuthCallout");

    private static final Set<String> OF_TYPES = Set.of(
            PREFIX + "annotation.JetStreamListener",
            PREFIX + "annotation.JetStreamListeners",
            PREFIX + "service.NatsService",
            PREFIX + "exchange.NatsExchange",
            "org.springframework.boot.jackson.JacksonComponent");

    /** Components of these types change how messages are converted, handled or observed, or how the connection is made. */
    private static final Set<Class<?>> EXTENSIONS = Stream.of(
                    PREFIX + "support.converter.PayloadConverter",
                    PREFIX + "listener.NatsListenerErrorHandler",
                    PREFIX + "listener.ListenerInterceptor",
                    PREFIX + "listener.method.ListenerArgumentResolver",
                    PREFIX + "listener.jetstream.JetStreamErrorHandler",
                    PREFIX + "config.ListenerAnnotationHandler",
                    PREFIX + "support.SendInterceptor",
                    PREFIX + "observation.ProcessObservationConvention",
                    PREFIX + "observation.SendObservationConvention",
                    PREFIX + "transaction.PublishFailureListener",
                    PREFIX + "lock.LockLostListener",
                    "dev.natsbroker.autoconfigure.client.NatsOptionsCustomizer",
                    "dev.natsbroker.autoconfigure.client.NatsCacheCustomizer",
                    "org.apache.avro.message.SchemaStore",
                    "tools.jackson.databind.JacksonModule",
                    "org.springframework.boot.jackson.autoconfigure.JsonMapperBuilderCustomizer")
            .filter(name -> ClassUtils.isPresent(name, NatsTypeExcludeFilter.class.getClassLoader()))
            .map(name -> ClassUtils.resolveClassName(name, NatsTypeExcludeFilter.class.getClassLoader()))
            .collect(Collectors.toUnmodifiableSet());

    NatsTypeExcludeFilter(Class<?> testClass) {
        super(testClass);
    }

    @Override
    protected Set<Class<?>> getKnownIncludes() {
        return EXTENSIONS;
    }

    @Override
    protected boolean defaultInclude(MetadataReader reader, MetadataReaderFactory factory) throws IOException {
        AnnotationMetadata metadata = reader.getAnnotationMetadata();
        return super.defaultInclude(reader, factory)
                || OF_TYPES.stream().anyMatch(metadata::isAnnotated)
                || OF_METHODS.stream().anyMatch(metadata::hasAnnotatedMethods);
    }
}
