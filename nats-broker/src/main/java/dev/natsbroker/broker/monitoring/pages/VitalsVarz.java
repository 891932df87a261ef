package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.VitalSigns;
import dev.natsbroker.broker.vitals.ClockOffsets;
import dev.natsbroker.broker.vitals.DiskVitals;
import dev.natsbroker.broker.vitals.HeapUse;
import dev.natsbroker.broker.vitals.LinkLosses;
import dev.natsbroker.broker.vitals.Timings;
import java.util.List;

/** The member {@code vitals} of {@code /varz}. Durations are in nanoseconds; what the server does not have is left out. Thread-safe. */
record VitalsVarz(BrokerView view) {
    private static final int LINKS_MAX = 20;

    JsonObject read() {
        VitalSigns signs = new VitalSigns(view);
        DiskVitals disk = signs.disk();
        ClockOffsets clocks = signs.clocks();
        return new JsonObject()
                .with("heap", heap(view.heapUse()))
                .withNonNull("disk", disk == null ? null : disk(disk))
                .withNonNull(
                        "commits",
                        disk == null || clocks == null
                                ? null
                                : timings(disk.commits().timings()))
                .withNonNull("links", view.servers() == null ? null : links(signs))
                .withNonNull("clock", clocks == null ? null : clock(clocks));
    }

    private static JsonObject heap(HeapUse heap) {
        return new JsonObject()
                .with("live", heap.liveBytes())
                .with("max", heap.maxBytes())
                .with("full", heap.isFull());
    }

    private static JsonObject disk(DiskVitals disk) {
        return new JsonObject()
                .with("syncs", timings(disk.syncs().timings()))
                .with("running", disk.syncs().running().toNanos())
                .with("slow", disk.syncs().isSlow())
                .with("failures", disk.failures())
                .withNonNull("write_error", disk.writeError());
    }

    private static JsonObject timings(Timings timings) {
        return new JsonObject()
                .with("count", timings.count())
                .with("mean", timings.mean().toNanos())
                .with("max", timings.longest().toNanos());
    }

    private JsonObject links(VitalSigns signs) {
        JsonObject lost = new JsonObject();
        for (LinkLosses.Kind kind : LinkLosses.Kind.values()) {
            lost.with(kind.label(), signs.linksLost(kind));
        }
        return new JsonObject()
                .with("lost", lost)
                .with(
                        "recent",
                        signs.lostLinks().stream()
                                .limit(LINKS_MAX)
                                .map(this::link)
                                .toList());
    }

    private JsonObject link(LinkLosses.Lost link) {
        return new JsonObject()
                .with("kind", link.kind().label())
                .with("server", link.server())
                .with("lost", link.count())
                .with("last", view.now().minus(link.ago()))
                .with("reason", link.reason())
                .with("flapping", link.isFlapping());
    }

    private JsonObject clock(ClockOffsets clocks) {
        List<JsonObject> peers = clocks.others().entrySet().stream()
                .map(peer -> new JsonObject()
                        .with("server", peer.getKey())
                        .with("offset", peer.getValue().toNanos())
                        .with("wrong", clocks.wrong().containsKey(peer.getKey())))
                .toList();
        return new JsonObject()
                .with("offset", clocks.own().toNanos())
                .with("wrong", clocks.wrong().containsKey(view.serverName()))
                .with("peers", peers);
    }
}
