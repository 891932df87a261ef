package dev.natsbroker.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts a broker before the tests of a class and stops it after them.
 *
 * <pre>{@code
 * @EmbeddedNats
 * class OrdersTest {
 *     @Test
 *     void shouldDeliver(NatsBroker broker) throws Exception {
 *         Connection nats = Nats.connect(broker.clientUri().toString());
 *     }
 * }
 * }</pre>
 *
 * <p>Tests, lifecycle methods and constructors can declare parameters for the broker ({@code NatsBroker}), {@link NatsFaults},
 * {@link NatsAssertions}, and in virtual time {@link NatsTestClock}. Nested classes share the broker of their enclosing class, unless they
 * have this annotation themselves. Test classes that run in parallel have a broker each.
 *
 * <p>In a Spring test the application context gets a {@code NatsConnectionDetails} bean, which points all connections of the
 * application at the broker, and beans of the types above (except the broker itself). All contexts share one broker, unless
 * they need virtual time, a port, a configuration or a directory; each has its own account there, which is removed when the context
 * is closed.
 * @since 0.1.0
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(NatsBrokerExtension.class)
public @interface EmbeddedNats {
    /** The client port; 0 for a random free port. */
    int port() default 0;

    /** Options in {@code nats.conf} syntax; they take precedence over the other attributes. */
    String config() default "";

    /**
     * Whether each connection of a Spring application authenticates with its own properties ({@code nats.username},
     * {@code nats.credentials-file}, {@code nats.connections.audit.username} …), so that they may belong to different accounts; otherwise all
     * authenticate as the first user of the configuration.
     */
    boolean ownLogins() default false;

    /** Where JetStream stores its streams; NONE for a broker without JetStream. */
    JetStreamStore jetStream() default JetStreamStore.MEMORY;

    /**
     * Number of servers; more than one forms a cluster. All connections of a Spring application are configured with all servers, and other
     * clients discover them after connecting. All servers run JetStream, so streams may be replicated. The first server is the test's
     * {@code NatsBroker}; {@link NatsFaults#stopServer} stops a server.
     */
    int servers() default 1;

    /** Whether the broker uses virtual time, which stands still until a test advances it by {@link NatsTestClock#advance}. */
    boolean virtualTime() default false;
}
