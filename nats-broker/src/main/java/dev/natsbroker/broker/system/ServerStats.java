package dev.natsbroker.broker.system;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.RawJson;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Pages;
import dev.natsbroker.broker.monitoring.ProcessStats;
import dev.natsbroker.broker.monitoring.Query;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Statistics of the server and its accounts, for both responses and events. Thread-safe. */
final class ServerStats {
    private final BrokerView view;
    private final EventWriter events;
    private final Supplier<Pages> pages;
    private final KnownServers servers;
    private final ProcessStats process;

    ServerStats(
            BrokerView view, EventWriter events, Supplier<Pages> pages, KnownServers servers, ProcessStats process) {
        this.process = process;
        this.servers = servers;
        this.view = view;
        this.events = events;
        this.pages = pages;
    }

    /** The server's statistics. Not to be called on a lane. */
    byte[] statsz() {
        return events.server().message("statsz", Statsz.of(view, process, servers.count()));
    }

    /** The connections and the traffic of an account; null if there is no such account. Not to be called on a lane. */
    byte @Nullable [] connections(String account) {
        Page page = pages.get().render("/accstatz", Query.of(Map.of("acc", account, "unused", "true")));
        List<RawJson> found = page == null
                ? List.of()
                : GoJson.read(page.body(), AccountParts.class).accountStatz();
        return found.isEmpty() ? null : events.write("account_connections", found.get(0));
    }
}
