package dev.natsbroker.broker.system;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonWritable;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Pages;
import dev.natsbroker.broker.monitoring.ProcessStats;
import dev.natsbroker.broker.monitoring.Query;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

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
        return GoJson.compact((JsonWritable) json -> {
            json.writeStartObject();
            json.writeName("server");
            events.server().writeTo(json);
            json.writeName("statsz");
            json.writeRawValue(GoJson.compactText(Statsz.of(view, process, servers.count())));
            json.writeEndObject();
        });
    }

    /** The connections and the traffic of an account; null if there is no such account. Not to be called on a lane. */
    byte @Nullable [] connections(String account) {
        Page page = pages.get().render("/accstatz", Query.of(Map.of("acc", account, "unused", "true")));
        JsonNode found = page == null
                ? null
                : GoJson.tree(page.body()).path("account_statz").get(0);
        return found == null ? null : events.write("account_connections", json -> writeMembers(json, found));
    }

    private static void writeMembers(JsonGenerator json, JsonNode object) {
        object.properties().forEach(member -> {
            json.writeName(member.getKey());
            json.writeRawValue(GoJson.compactText(member.getValue()));
        });
    }
}
