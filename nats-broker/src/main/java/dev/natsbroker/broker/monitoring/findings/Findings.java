package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.ServersView;
import java.util.List;

/** Judges the health of one server, and of the streams and consumers that it leads. Thread-safe; waits up to two seconds for the lanes. */
public final class Findings {
    private final BrokerView view;

    public Findings(BrokerView view) {
        this.view = view;
    }

    /** The findings of the system and of all accounts, most urgent first, without the silenced ones. */
    public List<Finding> ofSystem() {
        return of("");
    }

    /** The findings that the users of an account may see; for the empty name, those of {@link #ofSystem}. */
    public List<Finding> of(String account) {
        return inspect(account).result();
    }

    Inspection inspect(String account) {
        Inspection inspection = new Inspection(view, account);
        inspection.run("the server", new ServerChecks(inspection)::run);
        inspection.run("connections", new ConnectionChecks(inspection)::run);
        JetStreamView jetStream = view.jetStream();
        if (jetStream != null) {
            inspection.run("JetStream", new JetStreamChecks(inspection, jetStream)::run);
        }
        inspection.run("JWTs", new JwtChecks(inspection)::run);
        if (inspection.isOfSystem()) {
            inspection.run("the configuration", new ConfigurationChecks(inspection)::run);
            inspection.run("certificates", new CertificateChecks(inspection)::run);
            ServersView servers = view.servers();
            if (servers != null) {
                inspection.run("links to other servers", new LinkChecks(inspection, servers)::run);
            }
        }
        inspection.run("refusals", new RefusalChecks(inspection)::run); // last: it leaves out what is found already
        return inspection;
    }
}
