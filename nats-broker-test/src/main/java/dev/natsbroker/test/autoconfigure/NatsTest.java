package dev.natsbroker.test.autoconfigure;

import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.JetStreamStore;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.autoconfigure.OverrideAutoConfiguration;
import org.springframework.boot.test.context.filter.annotation.TypeExcludeFilters;
import org.springframework.context.annotation.ComponentScan.Filter;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.AliasFor;
import org.springframework.test.context.BootstrapWith;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * Test slice for the NATS part of a Spring Boot application. Loads only components with listeners, services and exchanges, those
 * that extend the starter (payload converters, error handlers, customizers, observation conventions, Jackson's modules), and the
 * auto-configuration of NATS, JSON and validation, on an embedded broker. Provide the listeners' dependencies as test doubles
 * ({@code @MockitoBean}) or with {@code @Import}.
 *
 * <pre>{@code
 * @NatsTest
 * class OrdersTest {
 *     @Autowired NatsTemplate nats;
 *     @MockitoBean Warehouse warehouse;
 *
 *     @Test
 *     void shouldReserve() { ... }
 * }
 * }</pre>
 *
 * <p>With {@code nats.outbox.enabled=true} it also has outbox and inbox, and for them the application's database, transactions and migrations.
 *
 * <p>The broker is that of {@link EmbeddedNats}, whose attributes can be set here, too.
 * @since 0.1.0
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@BootstrapWith(NatsTestContextBootstrapper.class)
@ExtendWith(SpringExtension.class)
@OverrideAutoConfiguration(enabled = false)
@TypeExcludeFilters(NatsTypeExcludeFilter.class)
@EmbeddedNats
@AutoConfigureNats
@Import(OutboxDatabaseConfiguration.class)
@ImportAutoConfiguration
public @interface NatsTest {
    /** Properties in {@code key=value} form to add to the Spring environment. */
    String[] properties() default {};

    /** Whether component scanning includes only components with NATS annotations or of the starter's extension types. */
    boolean useDefaultFilters() default true;

    /** Filters for additional components to include. */
    Filter[] includeFilters() default {};

    /** Filters for components to exclude. */
    Filter[] excludeFilters() default {};

    /** Auto-configuration classes to exclude. */
    @AliasFor(annotation = ImportAutoConfiguration.class, attribute = "exclude")
    Class<?>[] excludeAutoConfiguration() default {};

    /** Where JetStream stores its streams. */
    @AliasFor(annotation = EmbeddedNats.class, attribute = "jetStream")
    JetStreamStore jetStream() default JetStreamStore.MEMORY;

    /** Whether the broker uses virtual time, which stands still until a test advances it. */
    @AliasFor(annotation = EmbeddedNats.class, attribute = "virtualTime")
    boolean virtualTime() default false;
}
