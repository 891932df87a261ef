package dev.natsbroker.test;

import dev.natsbroker.spring.outbox.Backlog;
import dev.natsbroker.spring.outbox.JdbcOutbox;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.env.Environment;

/** Keeps a slice's relay from sending the rows of a real outbox to the test's broker, and deleting them. Thread-safe. */
final class OutboxGuard implements BeanPostProcessor {
    /** The tables that contexts of this JVM have used, so that their rows are those of tests. */
    private static final Set<String> USED = ConcurrentHashMap.newKeySet();

    private final Environment environment;

    OutboxGuard(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // By name, because the starter is optional.
        if (bean.getClass().getName().equals("dev.natsbroker.spring.outbox.JdbcOutbox")) {
            check((JdbcOutbox) bean);
        }
        return bean;
    }

    private void check(JdbcOutbox outbox) {
        String location = outbox.persistentLocation();
        if (location == null || USED.contains(location)) {
            return;
        }
        if (isSlice()) {
            Backlog backlog = outbox.backlog();
            long rows = backlog.waiting().count() + backlog.parked().count();
            if (rows > 0) {
                throw new IllegalStateException("The outbox of this test slice has " + rows + " rows that no test of"
                        + " this run has left, in a database that is not in memory. The relay would send them to the"
                        + " test's broker and delete them. Use a test database, empty the table, or set"
                        + " nats.outbox.enabled=false");
            }
        }
        USED.add(location);
    }

    private boolean isSlice() {
        return !environment.getProperty("spring.boot.enableautoconfiguration", Boolean.class, true);
    }
}
