package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.monitoring.BadQueryException;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Paging;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** The page {@code /findingsz}. Thread-safe. */
public final class Findingsz {
    private static final long DEFAULT_LIMIT = 1024;
    private static final AffectedPartitions NO_PARTITIONS = new AffectedPartitions("", List.of());

    private final BrokerView view;
    private final Findings findings;
    private final UnaryOperator<String> accountNames;

    /** @param accountNames maps an account id to its human-readable name */
    public Findingsz(BrokerView view, UnaryOperator<String> accountNames) {
        this.view = view;
        this.findings = new Findings(view);
        this.accountNames = accountNames;
    }

    public Page read(Query query) {
        String account = query.text("acc");
        String stream = query.text("stream");
        long limit = query.integer("limit");
        if (!account.isEmpty() && view.accounts().find(account) == null) {
            throw new BadQueryException("account " + Subjects.quote(account) + " not found");
        }
        Inspection inspection = findings.inspect(account);
        List<Finding> all = inspection.result(finding ->
                stream.isEmpty() || finding.concerns(stream) || finding.severity() == FindingSeverity.UNCHECKED);
        List<Finding> silenced = inspection.silenced(each -> stream.isEmpty() || each.concerns(stream));
        long most = limit > 0 ? limit : DEFAULT_LIMIT;
        return Page.json(new JsonObject()
                .with("server_id", view.serverId())
                .with("server_name", view.serverName())
                .with("now", view.now())
                .with("status", all.isEmpty() ? "ok" : all.get(0).severity().label())
                .with("peers", peers(account.isEmpty()))
                .with("total", all.size())
                .with(
                        "findings",
                        Paging.page(all, 0, most).stream().map(this::row).toList())
                .with(
                        "silenced",
                        Paging.page(silenced, 0, most).stream()
                                .map(each -> row(each)
                                        .with("reason", inspection.silences().reasonFor(each))
                                        .with(
                                                "silenced_by_stream",
                                                inspection.silences().isByStream(each)))
                                .toList()));
    }

    /** The connected servers, whose findings a complete list needs too. Beyond its cluster, an account need not exist. */
    private List<String> peers(boolean ofSystem) {
        ServersView servers = view.servers();
        if (servers == null) {
            return List.of();
        }
        return (ofSystem
                        ? ConnectedServers.of(servers, this::sharesSystemAccount)
                        : ConnectedServers.ofCluster(servers))
                .stream().map(PeerFigures::serverName).distinct().sorted().toList();
    }

    /** No request for findings reaches another leaf node. */
    private boolean sharesSystemAccount(LeafFigures leaf) {
        Account system = view.accounts().systemAccount();
        return system != null && system.name().equals(leaf.account());
    }

    /** Its id is the same on all servers that report it. */
    private JsonObject row(Finding finding) {
        Affected about = finding.about();
        AffectedPartitions partitions = Objects.requireNonNullElse(finding.partitions(), NO_PARTITIONS);
        return new JsonObject()
                .with("id", finding.key() + (about.server().isEmpty() ? '@' + place() : ""))
                .with("kind", finding.kind().label())
                .with("severity", finding.severity().label())
                .with("topic", finding.kind().topic())
                .withNonEmpty("account", about.account())
                .withNonEmpty("account_name", about.account().isEmpty() ? "" : accountNames.apply(about.account()))
                .withNonEmpty("server", about.server())
                .withNonEmpty("stream", about.stream())
                .withNonEmpty("partitioned_stream", partitions.stream())
                .withNonEmpty("partitions", partitions.numbers())
                .withNonEmpty("consumer", about.consumer())
                .withNonEmpty("cid", about.client())
                .with("title", finding.title())
                .with("cause", finding.cause())
                .with("remedy", finding.remedy())
                .with("can_be_silenced", Silences.canSilence(finding))
                .with("since", finding.since())
                .withNonNull("last", finding.last());
    }

    /** Where names of streams are unique. */
    private String place() {
        return view.options().hasJetStreamCluster()
                ? Objects.requireNonNullElse(view.options().jetStream().domain(), "")
                : view.serverName();
    }
}
