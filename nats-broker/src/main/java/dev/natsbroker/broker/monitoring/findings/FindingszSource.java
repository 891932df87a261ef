package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.monitoring.BadQueryException;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** Collects {@link Findingsz} from a running broker. Thread-safe. */
public final class FindingszSource {
    private static final long DEFAULT_LIMIT = 1024;

    private final BrokerView view;
    private final Findings findings;
    private final UnaryOperator<String> accountNames;

    /** @param accountNames maps an account id to its human-readable name */
    public FindingszSource(BrokerView view, UnaryOperator<String> accountNames) {
        this.view = view;
        this.findings = new Findings(view);
        this.accountNames = accountNames;
    }

    public Findingsz read(Query query) {
        String account = query.text("acc");
        String stream = query.text("stream");
        long limit = query.integer("limit");
        if (!account.isEmpty() && view.accounts().find(account) == null) {
            throw new BadQueryException("account " + Subjects.quote(account) + " not found");
        }
        List<Finding> all = findings.of(account).stream()
                .filter(finding -> stream.isEmpty()
                        || stream.equals(finding.about().stream())
                        || finding.severity() == FindingSeverity.UNCHECKED)
                .toList();
        return new Findingsz(
                view.serverId(),
                view.serverName(),
                view.now(),
                all.isEmpty() ? "ok" : all.get(0).severity().label(),
                peers(account.isEmpty()),
                all.size(),
                all.stream()
                        .limit(limit > 0 ? limit : DEFAULT_LIMIT)
                        .map(this::row)
                        .toList());
    }

    /** Beyond its cluster, an account need not exist. */
    private List<String> peers(boolean ofSystem) {
        ServersView servers = view.servers();
        if (servers == null) {
            return List.of();
        }
        return (ofSystem ? ConnectedServers.of(servers) : ConnectedServers.ofCluster(servers))
                .stream().map(PeerFigures::serverName).distinct().sorted().toList();
    }

    private Findingsz.Row row(Finding finding) {
        Affected about = finding.about();
        return new Findingsz.Row(
                finding.key() + (about.server().isEmpty() ? '@' + place() : ""),
                finding.kind().label(),
                finding.severity().label(),
                finding.kind().topic(),
                about.account(),
                about.account().isEmpty() ? "" : accountNames.apply(about.account()),
                about.server(),
                about.stream(),
                about.consumer(),
                about.client(),
                finding.title(),
                finding.cause(),
                finding.remedy(),
                finding.since());
    }

    /** Where names of streams are unique. */
    private String place() {
        return view.options().hasJetStreamCluster()
                ? Objects.requireNonNullElse(view.options().jetStream().domain(), "")
                : view.serverName();
    }
}
