package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.lock.NatsLockRegistry;
import java.time.Clock;
import java.time.Duration;

/** A configured source, and what it works with. */
record Source(
        String name,
        SourceSettings settings,
        EngineProperties engine,
        ChangeLog log,
        StateStore store,
        JetStreamOperations jetStream,
        NatsLockRegistry locks,
        Clock clock) {
    private static final Duration WATCH_PERIOD_MAX = Duration.ofSeconds(10);

    /** @throws IllegalArgumentException if the settings are not valid */
    static Source of(
            String name,
            SourceSettings settings,
            JetStreamOperations jetStream,
            KeyValueOperations keyValue,
            NatsLockRegistry locks,
            Clock clock) {
        EngineProperties engine = new EngineProperties(name, settings.properties());
        String subjects = settings.subjectPrefix() + "." + engine.get("topic.prefix") + ".>";
        StateStore store = new StateStore(keyValue, name);
        ChangeLog log = engine.isPostgres()
                ? new PostgresLog(name, subjects, engine, settings.maxSlotSize(), store.tables())
                : new OpaqueLog(name, engine.get("connector.class"), subjects);
        return new Source(name, settings, engine, log, store, jetStream, locks, clock);
    }

    /** How often it looks at the database and the streams. */
    Duration watchPeriod() {
        Duration heartbeat = engine.heartbeatInterval();
        return heartbeat.isZero() || heartbeat.compareTo(WATCH_PERIOD_MAX) > 0 ? WATCH_PERIOD_MAX : heartbeat;
    }
}
