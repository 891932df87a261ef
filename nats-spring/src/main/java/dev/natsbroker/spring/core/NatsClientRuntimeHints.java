package dev.natsbroker.spring.core;

import dev.natsbroker.spring.client.SocketCheck;
import dev.natsbroker.spring.client.pull.PackCheck;
import dev.natsbroker.spring.support.CopiedHeaders;
import io.nats.client.Connection;
import io.nats.client.Options;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;

/** Runtime hints for the parts of the client library that native image analysis cannot discover. */
final class NatsClientRuntimeHints implements RuntimeHintsRegistrar {
    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        hints.proxies().registerJdkProxy(Connection.class);
        // ConnectionProxy may invoke any method reflectively.
        hints.reflection().registerType(Connection.class, MemberCategory.INVOKE_PUBLIC_METHODS);
        // Instantiated by class name, which is set in the options.
        hints.reflection()
                .registerType(
                        TypeReference.of(Options.DEFAULT_DATA_PORT_TYPE), MemberCategory.INVOKE_DECLARED_CONSTRUCTORS);
        hints.reflection().registerType(FilteringDataPort.class, MemberCategory.INVOKE_DECLARED_CONSTRUCTORS);
        hints.reflection()
                .registerType(FilteringDataPort.WithWriteTimeout.class, MemberCategory.INVOKE_DECLARED_CONSTRUCTORS);
        SocketCheck.registerHints(hints);
        PackCheck.registerHints(hints);
        CopiedHeaders.registerHints(hints);
        hints.resources().registerPattern("io/nats/jnats/version.properties");
    }
}
