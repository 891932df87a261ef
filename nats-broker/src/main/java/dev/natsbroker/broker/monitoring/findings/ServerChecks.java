package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.vitals.Symptom;
import dev.natsbroker.broker.monitoring.vitals.VitalChecks;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.HeapBudget;
import java.util.Comparator;

/** Checks the process, its vital signs, and the limits of connections. */
record ServerChecks(Inspection inspection) {

    void run() {
        BrokerView view = inspection.view();
        if (!view.isRunning() || view.isLameDuck()) {
            inspection.add(
                    inspection
                            .server()
                            .warning(FindingKind.SERVER_NOT_READY, "accepts no clients")
                            .because(
                                    view.isLameDuck()
                                            ? "The server is in lame duck mode, and is about to stop."
                                            : "The server is starting or stopping.")
                            .remedy(
                                    "Wait for it to finish starting or stopping. If that takes unusually long, check the server's log."));
        }
        String memory = view.memoryTrouble();
        if (memory != null) {
            inspection.add(
                    inspection
                            .server()
                            .problem(FindingKind.SERVER_OUT_OF_MEMORY, "has run out of memory")
                            .because(memory + '.')
                            .remedy(
                                    "Give the server more memory (-Xmx), or lower max_memory_store and max_pending, and restart it."));
        }
        heap(view);
        new VitalChecks(view).symptoms().forEach(this::report);
        unclustered(view);
        connections(
                inspection.server(),
                view.clients().openCount(),
                view.options().limits().maxConnections());
        for (Account account : view.accounts().all()) {
            connections(
                    Affected.account(account.name()),
                    account.connections() + account.elsewhere().total(),
                    account.limits().maxConnections());
        }
    }

    private void report(Symptom symptom) {
        FindingSeverity severity = symptom.isProblem() ? FindingSeverity.PROBLEM : FindingSeverity.WARNING;
        Finding finding = Affected.server(symptom.server())
                .part(symptom.part())
                .finding(severity, kindOf(symptom), "")
                .titled(symptom.title())
                .because(symptom.cause())
                .remedy(symptom.remedy())
                .last(symptom.last());
        if (finding.kind() == FindingKind.DISK_FAILING && symptom.isProblem()) {
            inspection.addImpairment(finding);
        } else {
            inspection.add(finding);
        }
    }

    private static FindingKind kindOf(Symptom symptom) {
        return switch (symptom.kind()) {
            case DISK_FAILING -> FindingKind.DISK_FAILING;
            case DISK_SLOW -> FindingKind.DISK_SLOW;
            case LINK_FLAPPING -> FindingKind.LINK_FLAPPING;
            case CLOCK_WRONG -> FindingKind.CLOCK_WRONG;
            case HEAP_FULL -> FindingKind.SERVER_HEAP;
        };
    }

    private void heap(BrokerView view) {
        HeapBudget budget = view.accounts().heap();
        long total = budget.total();
        if (total < budget.limit() - budget.limit() / 20) {
            return;
        }
        String largest = view.clients().open().stream()
                .max(Comparator.comparingLong(client -> client.heap().held()))
                .filter(client -> client.heap().held() > total / 10)
                .map(ServerChecks::holding)
                .orElse("");
        inspection.add(inspection
                .server()
                .warning(FindingKind.SERVER_HEAP, "is short of heap")
                .because("The server holds " + (total >> 20)
                        + " MiB of heap for clients, streams and consumers. At "
                        + (budget.limit() >> 20) + " MiB, it refuses further requests from those that hold the most."
                        + largest)
                .remedy(RefusalCause.HEAP_LIMIT.remedy()));
    }

    private static String holding(ClientConnection client) {
        return " " + (client.heap().held() >> 20) + " MiB are held for " + client.party() + '.';
    }

    /** A problem if servers are missing, because those with JetStream are rejected. */
    private void unclustered(BrokerView view) {
        UnclusteredJetStream alone = UnclusteredJetStream.of(view.options());
        ServersView servers = view.servers();
        if (alone != null && servers != null) {
            FindingSeverity severity =
                    servers.missingServers().isEmpty() ? FindingSeverity.WARNING : FindingSeverity.PROBLEM;
            inspection.add(inspection
                    .server()
                    .finding(
                            severity,
                            FindingKind.JETSTREAM_NOT_CLUSTERED,
                            "runs JetStream standalone, although it is in a cluster")
                    .because(alone.cause())
                    .remedy(alone.remedy()));
        }
    }

    private void connections(Affected owner, int open, int limit) {
        Quota.ofCount("connections", open, limit)
                .judge(owner, FindingKind.CONNECTION_LIMIT)
                .map(
                        finding -> finding.remedy(
                                "At the limit, new clients are rejected. Raise max_connections, or use /connz to find clients that leak connections."))
                .ifPresent(inspection::add);
    }
}
