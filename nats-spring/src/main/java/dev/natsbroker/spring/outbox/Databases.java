package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.outbox.table.Location;
import dev.natsbroker.spring.outbox.table.Tables;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.IllegalTransactionStateException;

/**
 * The databases that are relayed: the one that the application's DataSource gives to a thread without a tenant, and those of the named tenants.
 * Thread-safe.
 *
 * <p>A transaction's database is recognized by the URL of its connection, however the application routes.
 */
final class Databases {

    static final String DEFAULT = "default";

    private static final Logger log = LoggerFactory.getLogger(OutboxDatabase.class);

    /** Short, because the caller may hold the only connection of the pool that the search waits for. */
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(2);

    /** {@code urls} grows, since some drivers report the server to which they have failed over. */
    private record Database(DataSource source, Tables tables, Location location, Set<String> urls) {

        static Database of(DataSource source, Tables tables) {
            Location location = Location.of(tables);
            Set<String> urls = ConcurrentHashMap.newKeySet();
            urls.add(location.url());
            return new Database(source, tables, location, urls);
        }
    }

    private final Database main;
    private final Map<String, Database> tenants = new ConcurrentHashMap<>();
    private final Map<String, RuntimeException> failures = new ConcurrentHashMap<>();
    private final Object refreshing = new Object();
    private final AtomicReference<CompletableFuture<Boolean>> search =
            new AtomicReference<>(CompletableFuture.completedFuture(true));

    private volatile @Nullable OutboxTenants names;
    private volatile boolean createsTables;

    Databases(DataSource dataSource, Tables tables) {
        this.main = Database.of(dataSource, tables);
    }

    void name(OutboxTenants named) {
        this.names = named;
    }

    boolean hasTenants() {
        return names != null;
    }

    void createMissingTables() {
        createsTables = true;
    }

    /** By name, the default one first. Of several names for one database, only the first. */
    Map<String, Tables> all() {
        Map<String, Tables> all = new LinkedHashMap<>(Map.of(DEFAULT, main.tables()));
        Set<Tables> seen = new HashSet<>(all.values());
        new TreeMap<>(tenants).forEach((name, tenant) -> {
            if (seen.add(tenant.tables())) {
                all.put(name, tenant.tables());
            }
        });
        return all;
    }

    /** Why named tenants are not relayed yet. */
    Map<String, RuntimeException> failures() {
        return new TreeMap<>(failures);
    }

    /** Opens the databases of new tenants, and forgets those that are no longer named. */
    void refresh() {
        OutboxTenants named = names;
        if (named == null) {
            return;
        }
        synchronized (refreshing) {
            Map<String, DataSource> wanted = new TreeMap<>();
            named.dataSources().forEach((key, source) -> wanted.put(String.valueOf(key), source));
            tenants.keySet().retainAll(wanted.keySet());
            failures.keySet().retainAll(wanted.keySet());
            wanted.forEach(this::open);
        }
    }

    private void open(String name, DataSource source) {
        Database known = tenants.get(name);
        if (known != null && known.source().equals(source)) {
            return;
        }
        try {
            tenants.put(name, prepared(name, source));
            failures.remove(name);
        } catch (RuntimeException e) {
            tenants.remove(name);
            if (failures.put(name, e) == null) {
                log.warn("The outbox of the tenant '{}' cannot be opened; its publishes fail until it can", name, e);
            }
        }
    }

    private Database prepared(String name, DataSource source) {
        for (Database shared : tenants.values()) {
            if (shared.source().equals(source) && !name.equals(DEFAULT)) {
                return shared;
            }
        }
        Database found = Database.of(source, main.tables().in(source));
        boolean isMain = found.location().equals(main.location());
        if (name.equals(DEFAULT) && !isMain) {
            throw new NatsException(
                    "The tenant '" + DEFAULT
                            + "' is not the DataSource's default database, which has that name; give it another",
                    null);
        }
        if (isMain) {
            return new Database(source, main.tables(), found.location(), found.urls());
        }
        if (createsTables) {
            found.tables().create();
        }
        found.tables().require();
        return found;
    }

    private Stream<Database> known() {
        return Stream.concat(Stream.of(main), tenants.values().stream());
    }

    /** The tables that the connection can write to, and that are relayed; null if there are none. */
    @Nullable
    Tables find(Connection connection) throws SQLException {
        String url = Location.urlOf(connection);
        List<Database> found = known().filter(each -> each.urls().contains(url)).toList();
        if (found.isEmpty()) {
            return null;
        }
        Database first = found.get(0);
        if (found.stream().allMatch(each -> each.location().equals(first.location()))) {
            return first.tables();
        }
        Location exact = Location.of(connection);
        return found.stream()
                .filter(each -> each.location().equals(exact))
                .findFirst()
                .orElse(first)
                .tables();
    }

    /**
     * The same, and looks for new tenants before it gives up.
     *
     * @throws IllegalTransactionStateException if no relay reads the connection's database
     */
    Tables require(Connection connection) throws SQLException {
        Tables tables = find(connection);
        if (tables == null) {
            awaitSearch();
            tables = find(connection);
        }
        if (tables == null) {
            throw new IllegalTransactionStateException("The current transaction runs in "
                    + Location.shown(Location.urlOf(connection)) + ", whose outbox no relay reads. Behind a routing"
                    + " DataSource, name each tenant's database in a bean of type " + OutboxTenants.class.getName()
                    + (failures.isEmpty()
                            ? ""
                            : ". These are named, but cannot be opened: "
                                    + failures().keySet()));
        }
        return tables;
    }

    /** On another thread, since this one has a tenant. */
    private void awaitSearch() {
        CompletableFuture<Boolean> last = search.get();
        CompletableFuture<Boolean> next = new CompletableFuture<>();
        if (last.isDone() && search.compareAndSet(last, next)) {
            NatsClock.startFreshThread("nats-outbox-tenants", () -> search(next));
        }
        search.get()
                .copy()
                .completeOnTimeout(false, SEARCH_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    private void search(CompletableFuture<Boolean> done) {
        try {
            refresh();
            known().forEach(each -> each.urls().add(Location.of(each.tables()).url()));
        } catch (RuntimeException e) {
            log.debug("The search for the outbox's databases has failed", e);
        } finally {
            done.complete(true);
        }
    }
}
