package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.outbox.table.Dialect;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

/** Keeps the schemas in a native image. */
final class OutboxRuntimeHints implements RuntimeHintsRegistrar {
    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        hints.resources().registerPattern(Dialect.RESOURCES + "changelog.xml");
        for (Dialect dialect : Dialect.values()) {
            hints.resources().registerPattern(dialect.script());
        }
    }
}
