package dev.natsbroker.spring.cloud.stream.config;

import dev.natsbroker.spring.cloud.stream.properties.NatsBindingProperties;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.context.properties.bind.BindableRuntimeHintsRegistrar;

/** Native image hints: Spring Cloud Stream creates binding properties by reflection. */
final class NatsBinderRuntimeHints implements RuntimeHintsRegistrar {
    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        BindableRuntimeHintsRegistrar.forTypes(NatsBindingProperties.class).registerHints(hints);
    }
}
