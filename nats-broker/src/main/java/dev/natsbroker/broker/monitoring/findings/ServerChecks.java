package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.monitoring.BrokerView;

/** Checks the process, and the limits of connections. */
record ServerChecks(Inspection inspection) {

    void run() {
        BrokerView view = inspection.view();
        if (!view.isRunning() || view.isLameDuck()) {
            inspection.add(inspection
                    .server()
                    .warning(FindingKind.SERVER_NOT_READY, "accepts no clients")
                    .because(view.isLameDuck() ? "It is in lame duck mode." : "It is starting or stopping.")
                    .remedy("Wait for it. If that takes long, read its log."));
        }
        String memory = view.memoryTrouble();
        if (memory != null) {
            inspection.add(inspection
                    .server()
                    .problem(FindingKind.SERVER_OUT_OF_MEMORY, "has run out of memory")
                    .because(memory + '.')
                    .remedy("Give it more memory, or lower max_memory_store and max_pending, and restart it."));
        }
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

    private void connections(Affected owner, int open, int limit) {
        Quota.ofCount("connections", open, limit)
                .judge(owner, FindingKind.CONNECTION_LIMIT)
                .map(
                        finding -> finding.remedy(
                                "At the limit, clients are rejected. Raise max_connections, or find those that leak connections."))
                .ifPresent(inspection::add);
    }
}
