package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.auth.CredentialsFile;
import dev.natsbroker.broker.cluster.route.PeerConfigurations;
import dev.natsbroker.broker.monitoring.LoadedCredentials;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.UnappliedConfiguration;
import dev.natsbroker.broker.runtime.Moment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Compares the configuration in effect with its files, and with those of the other servers of the cluster. */
record ConfigurationChecks(Inspection inspection) {
    /** The servers of a cluster get a change one after the other, and a restart in lame duck mode takes two minutes. */
    private static final Duration ROLLOUT = Duration.ofMinutes(3);

    static final String RELOAD = "Reload the configuration, for example with `nats-server --signal reload`.";

    private static final String OLD_IN_EFFECT = "The previous users, passwords and permissions are still in effect.";

    void run() {
        UnappliedConfiguration unapplied = inspection.view().unappliedConfiguration();
        if (unapplied != null) {
            unapplied(unapplied);
        }
        inspection.view().credentials().remotes().forEach(this::credentials);
        ServersView servers = inspection.view().servers();
        if (servers != null) {
            servers.configurationDifferences().forEach(this::mismatch);
        }
    }

    private void unapplied(UnappliedConfiguration wanted) {
        Affected server = inspection.server();
        Moment rejected = wanted.rejected();
        if (rejected != null) {
            inspection.add(explain(
                            server.problem(
                                    FindingKind.CONFIG_NOT_APPLIED, "has rejected a reload of its configuration"),
                            wanted)
                    .since(rejected.dateAt(inspection.now())));
        } else if (wanted.files().isEmpty()) {
            inspection.add(
                    server.warning(FindingKind.CONFIG_NOT_APPLIED, "has applied only a part of its configuration")
                            .because(needsRestart(wanted))
                            .remedy("Restart the server to apply the remaining changes."));
        } else if (ChangedFiles.areOverdue(inspection, wanted.files())) {
            FindingSeverity severity =
                    wanted.startFailure() == null ? FindingSeverity.WARNING : FindingSeverity.PROBLEM;
            inspection.add(explain(
                    server.finding(
                            severity, FindingKind.CONFIG_NOT_APPLIED, "has not loaded its changed configuration file"),
                    wanted));
        }
    }

    private static Finding explain(Finding finding, UnappliedConfiguration wanted) {
        if (wanted.files().isEmpty()) {
            return finding.because(OLD_IN_EFFECT
                            + " The reason is in the exception that the reload has thrown; see the application's log.")
                    .remedy("Correct the options, and reload the configuration.");
        }
        Path file = wanted.files().get(0);
        String failure = wanted.startFailure();
        if (failure != null) {
            return finding.because(OLD_IN_EFFECT + " The next start will fail, because " + file + " cannot be used"
                            + (failure.isEmpty() ? "" : ": see " + failure) + '.')
                    .remedy(
                            "Correct the file before the server stops, and reload the configuration. `nats-server -t -c "
                                    + file + "` shows the error.");
        }
        Finding valid = finding.because(OLD_IN_EFFECT + " The next start would use " + file + '.');
        return wanted.needRestart().isEmpty()
                ? valid.remedy("Reload the configuration, or restart the server.")
                : valid.because(valid.cause() + ' ' + needsRestart(wanted))
                        .remedy(
                                "Restart the server to apply the change. Or undo the change, and reload the configuration.");
    }

    private static String needsRestart(UnappliedConfiguration wanted) {
        return "A reload cannot change: " + String.join(", ", wanted.needRestart()) + '.';
    }

    private void credentials(Path file, CredentialsFile inUse) {
        CredentialsFile onDisk = LoadedCredentials.read(file);
        if (inUse.equals(onDisk) || !ChangedFiles.areOverdue(inspection, List.of(file))) {
            return;
        }
        Affected server = inspection.server().part(file.toString());
        inspection.add(
                onDisk == null
                        ? server.problem(FindingKind.CONFIG_NOT_APPLIED, "cannot load the credentials file " + file)
                                .because(
                                        "A leaf node remote still uses the old credentials, but the next start will fail.")
                                .remedy("Correct the file, and reload the configuration.")
                        : server.warning(
                                        FindingKind.CONFIG_NOT_APPLIED,
                                        "has not loaded the changed credentials file " + file)
                                .because("A leaf node remote still uses the old credentials.")
                                .remedy(RELOAD));
    }

    private void mismatch(PeerConfigurations.Difference difference) {
        if (difference.since().until(inspection.now()).compareTo(ROLLOUT) >= 0) {
            inspection.add(inspection
                    .server()
                    .part(difference.part())
                    .warning(
                            FindingKind.CONFIG_MISMATCH,
                            "differs from " + String.join(", ", difference.servers()) + " in its " + difference.part())
                    .because(
                            "The servers of the cluster are configured differently, so a client's behavior depends on which server it connects to.")
                    .remedy(
                            "Configure this section in the same way on all servers of the cluster, and reload their configuration.")
                    .since(difference.since().dateAt(inspection.now())));
        }
    }
}
