package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.PartitionSummary;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.jetstream.LaneInquiry;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the partitioned streams, and collects what their checks need, also from the other servers that lead partitions. */
final class PartitionChecks {
    /** The other findings must not wait long for a server that has just failed. */
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final Inspection inspection;
    private final JetStreamView view;
    private final AssetInventory inventory;
    private final Map<StreamEntry, LedStream> led;
    private final LaneInquiry inquiry = new LaneInquiry(TIMEOUT);

    PartitionChecks(
            Inspection inspection, JetStreamView view, AssetInventory inventory, Map<StreamEntry, LedStream> led) {
        this.inspection = inspection;
        this.view = view;
        this.inventory = inventory;
        this.led = led;
    }

    void run(List<JetStreamAccount> accounts) {
        for (JetStreamAccount account : accounts) {
            List<PartitionedStream> streams =
                    PartitionedStream.among(account.name(), inventory.streamsOf(account.name()));
            if (!streams.isEmpty()) {
                check(account, streams);
            }
        }
    }

    private void check(JetStreamAccount account, List<PartitionedStream> streams) {
        Map<String, StreamEntry> ledHere = new HashMap<>();
        led.keySet().stream()
                .filter(entry -> entry.account().name().equals(account.name()))
                .forEach(entry -> ledHere.put(entry.name(), entry));
        Map<String, Instant> created = creationTimes(account);
        Map<String, PartitionSummary> summaries = summaries(account.name(), streams, ledHere);
        for (PartitionedStream stream : streams) {
            inspection.partitions().add(stream);
            stream.partitions()
                    .forEach(each -> inspection
                            .silences()
                            .read(stream.about(), each.config().metadata()));
            PartitionLayoutChecks layout =
                    new PartitionLayoutChecks(inspection, stream, inventory.streamsOf(account.name()));
            layout.missing(created, account.offline().keySet());
            layout.mismatch();
            layout.conflicts(streams);
            new PartitionMappingCheck(inspection, stream).run(account.core().mappings());
            if (stream.partitions().stream().allMatch(each -> summaries.containsKey(each.name()))) {
                Map<StreamEntry, LedStream> own = new LinkedHashMap<>();
                stream.partitions().stream()
                        .flatMap(each -> Stream.ofNullable(ledHere.get(each.name())))
                        .forEach(entry -> own.put(entry, Objects.requireNonNull(led.get(entry))));
                new PartitionComparison(inspection, stream, summaries, own).run(inquiry);
                checkRetired(stream, ledHere.get(stream.name()), summaries, created);
            } else if (!inquiry.silentLanes().isEmpty()
                    && stream.partitions().stream().anyMatch(each -> ledHere.containsKey(each.name()))) {
                inspection.skip(
                        "the balance and the consumers of partitions",
                        "The leaders of some partitions have not responded within " + TIMEOUT.toMillis() + " ms.");
            }
        }
    }

    private void checkRetired(
            PartitionedStream stream,
            @Nullable StreamEntry undivided,
            Map<String, PartitionSummary> summaries,
            Map<String, Instant> created) {
        if (undivided == null || !Partition.isRetired(undivided.config())) {
            return;
        }
        List<String> names = stream.partitions().stream().map(Partition::name).toList();
        new RetiredStreamCheck(
                        inspection, stream, names.stream().map(summaries::get).toList())
                .run(
                        Objects.requireNonNull(led.get(undivided)),
                        created.getOrDefault(names.get(names.size() - 1), Instant.MAX));
    }

    private Map<String, Instant> creationTimes(JetStreamAccount account) {
        Map<String, Instant> created = new HashMap<>();
        account.snapshot().forEach(entry -> created.put(entry.name(), inspection.local(entry.created())));
        placementsOf(account.name())
                .forEach(each -> created.put(each.config().name(), inspection.local(each.created())));
        return created;
    }

    /** Those of the partitions of each stream of which this server leads one, or the retired stream. */
    private Map<String, PartitionSummary> summaries(
            String account, List<PartitionedStream> streams, Map<String, StreamEntry> ledHere) {
        Set<String> wanted = streams.stream()
                .filter(stream -> ledHere.containsKey(stream.name())
                        || stream.partitions().stream().anyMatch(each -> ledHere.containsKey(each.name())))
                .flatMap(stream -> stream.partitions().stream())
                .map(Partition::name)
                .collect(Collectors.toSet());
        Map<String, PartitionSummary> summaries = new HashMap<>();
        List<StreamEntry> here = wanted.stream()
                .flatMap(name -> Stream.ofNullable(ledHere.get(name)))
                .toList();
        inquiry.ask(here, PartitionSummary::of).forEach((entry, summary) -> summaries.put(entry.name(), summary));
        wanted.removeAll(ledHere.keySet());
        if (!wanted.isEmpty()) {
            summaries.putAll(inquiry.summaries(
                    view,
                    placementsOf(account)
                            .filter(each -> wanted.contains(each.config().name()))
                            .toList()));
        }
        return summaries;
    }

    private Stream<StreamRecord> placementsOf(String account) {
        return inventory.placements().stream().filter(each -> each.account().equals(account));
    }
}
