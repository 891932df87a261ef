package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.monitoring.BadQueryException;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.refusals.RecentRefusals;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.subject.Subjects;
import java.util.Arrays;
import java.util.List;

/** The page {@code /refusalz}: what the server has refused, by cause, and whom it has concerned lately. Thread-safe. */
record Refusalz(BrokerView view) {

    Page read(Query query) {
        String wanted = query.text("cause");
        List<RefusalCause> causes = Arrays.stream(RefusalCause.values())
                .filter(cause -> wanted.isEmpty() || wanted.equals(cause.label()))
                .toList();
        if (causes.isEmpty()) {
            throw new BadQueryException("cause " + Subjects.quote(wanted) + " not found");
        }
        return Page.json(new JsonObject()
                .with("server_id", view.serverId())
                .with("server_name", view.serverName())
                .with("now", view.now())
                .with(
                        "causes",
                        causes.stream()
                                .filter(cause -> view.refusals().total(cause) > 0)
                                .map(this::row)
                                .toList()));
    }

    private JsonObject row(RefusalCause cause) {
        return new JsonObject()
                .with("cause", cause.label())
                .with("total", view.refusals().total(cause))
                .with("remedy", cause.remedy())
                .with(
                        "recent",
                        view.refusals().recent(cause).stream()
                                .map(Refusalz::row)
                                .toList());
    }

    private static JsonObject row(RecentRefusals recent) {
        Refusal last = recent.last();
        return new JsonObject()
                .withNonEmpty("account", last.account())
                .withNonEmpty("stream", last.stream())
                .withNonEmpty("consumer", last.consumer())
                .withNonEmpty("party", last.party())
                .with("count", recent.count())
                .with("first", recent.firstAt())
                .with("last", recent.lastAt())
                .with("error", last.text());
    }
}
