package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StorageWatch;
import dev.natsbroker.broker.jetstream.engine.limits.StorageOutlook;
import dev.natsbroker.broker.jetstream.engine.limits.Tier;
import dev.natsbroker.broker.jetstream.journal.JournalFigures;
import dev.natsbroker.broker.jetstream.model.FailureText;
import dev.natsbroker.broker.jetstream.model.Usage;
import dev.natsbroker.broker.jetstream.rules.StreamConfigRules;
import dev.natsbroker.broker.monitoring.BrokerView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Checks the disk, and the JetStream limits of the server and of accounts. */
record StorageChecks(Inspection inspection) {
    private static final long LITTLE_DISK_BYTES = 512L << 20;
    private static final double LITTLE_DISK_SHARE = 0.2;

    /** @param journals say whether the disk is full now, as for {@code /healthz}; the outlook follows a second later */
    void server(JetStream engine, JournalFigures journals) {
        StorageWatch watch = engine.storageWatch();
        limit(watch.outlook(StorageOutlook.Kind.FILE), "file storage", "max_file_store");
        limit(watch.outlook(StorageOutlook.Kind.MEMORY), "memory storage", "max_memory_store");
        disk(watch.outlook(StorageOutlook.Kind.DISK), journals);
    }

    private void limit(StorageOutlook outlook, String name, String option) {
        Quota.ofBytes(name, outlook.usedBytes(), outlook.limitBytes())
                .judge(inspection.server(), FindingKind.SERVER_STORAGE, outlook.refusingSince(), outlook.timeLeft())
                .map(finding -> finding.remedy("Raise " + option + ", or purge, limit or move the largest streams."))
                .ifPresent(outlook.refusingSince() == null ? inspection::add : inspection::addImpairment);
    }

    /** Other files may fill the disk long before JetStream reaches its limit. */
    private void disk(StorageOutlook outlook, JournalFigures journals) {
        Affected disk =
                inspection.server().called("The disk of " + inspection.view().serverName());
        String remedy = "Enlarge the disk, remove other files from it, or purge, limit or move the largest streams.";
        long free = outlook.limitBytes() - outlook.usedBytes();
        Quota quota = Quota.ofBytes("disk", outlook.usedBytes(), outlook.limitBytes());
        if (journals.full()) {
            Throwable error = journals.writeError();
            inspection.addImpairment(disk.problem(
                            FindingKind.DISK_SPACE,
                            error == null ? "is full" : "refuses writes: " + FailureText.of(error))
                    .because("Streams with file storage refuse new messages. They use "
                            + Phrases.size(outlook.usedBytes()) + '.')
                    .remedy(
                            error == null
                                    ? remedy
                                    : "If a disk quota is exceeded, raise the quota, or purge the largest streams. Otherwise check the disk.")
                    .since(outlook.refusingSince()));
        } else if (free < Math.max(LITTLE_DISK_BYTES, LITTLE_DISK_SHARE * outlook.limitBytes())
                || Quota.isLittle(outlook.timeLeft())) {
            inspection.add(disk.warning(FindingKind.DISK_SPACE, "has " + Phrases.size(free) + " left")
                    .because("Of the disk space available to streams, " + quota.usage(outlook.timeLeft()))
                    .remedy(remedy));
        }
    }

    void accounts(List<JetStreamAccount> accounts, AssetInventory inventory) {
        for (JetStreamAccount account : accounts) {
            JetStreamAccountOptions limits = account.resources().limits();
            if (limits.tiers().isEmpty()) {
                tier(account, new Tier(limits, 0), inventory);
                continue;
            }
            for (int replicas = 1; replicas <= StreamConfigRules.REPLICAS_MAX; replicas++) {
                Tier tier = Tier.of(limits, replicas);
                if (tier != null) {
                    tier(account, tier, inventory);
                }
            }
        }
    }

    private void tier(JetStreamAccount account, Tier tier, AssetInventory inventory) {
        String prefix = tier.replicas() == 0 ? "" : "R" + tier.replicas() + ' ';
        List<Usage> usage = inventory.usageOf(account.name());
        storage(account, Quota.ofBytes(prefix + "file storage", tier.used(usage, false), tier.bytesMax(false)), false);
        storage(account, Quota.ofBytes(prefix + "memory storage", tier.used(usage, true), tier.bytesMax(true)), true);
        long streams = tier.count(inventory.streamsOf(account.name()));
        Quota.ofCount(prefix + "streams", streams, tier.limits().maxStreams())
                .judge(Affected.account(account.name()), FindingKind.ACCOUNT_LIMIT)
                .map(
                        finding -> finding.remedy(
                                "At the limit, no stream or bucket can be created. Delete unused ones, or raise the account's max_streams."))
                .ifPresent(inspection::add);
    }

    private void storage(JetStreamAccount account, Quota quota, boolean memory) {
        if (quota.limit() <= 0) {
            return;
        }
        BrokerView view = inspection.view();
        Duration timeLeft = view.findingHistory()
                .timeLeft(account.name() + '/' + quota.name(), quota.used(), quota.limit(), inspection.now());
        // Refusals are recorded for the whole account, and a tier with room has not caused them.
        boolean mayRefuse = account.resources().limits().tiers().isEmpty()
                || quota.limit() - quota.used() < view.options().limits().maxPayloadBytes();
        Instant refusingSince = account.resources()
                .usage()
                .refusals(memory)
                .since(view.clients().clock());
        quota.judge(
                        Affected.account(account.name()),
                        FindingKind.ACCOUNT_STORAGE,
                        mayRefuse ? refusingSince : null,
                        timeLeft)
                .map(finding -> finding.remedy(
                        "Purge or limit the largest streams, or raise the account's limit: max_file or max_memory, or the"
                                + " storage limit in its JWT."))
                .ifPresent(inspection::add);
    }
}
