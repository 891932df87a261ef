package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerInfo;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ExtensionHint;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Whether the two ends of a leaf node connection have one JetStream. A leaf node asks for that in its CONNECT, for the system account and
 * for each other account that it binds at the same hub; the hub decides. If they have not, JetStream's subjects do not cross, and the other
 * side is reached by its domain. Thread-safe.
 */
public final class JetStreamExtension {
    /** In CONNECT: {@value #OF_SYSTEM} or {@value #OF_ACCOUNT}. A nats-server ignores it, and never agrees. */
    private static final String ASKED = "jvm_extends";

    private static final String AGREED = "jvm_extended";
    private static final String OF_SYSTEM = "system";
    private static final String OF_ACCOUNT = "account";
    private static final List<String> OF_CLIENTS = List.of("$JS.API.>", "$KV.>", "$OBJ.>");
    private static final List<String> OF_SERVERS = List.of("$JSC.>", "$NRG.>", "$JS.API.>", "$KV.>", "$OBJ.>");

    private final BrokerOptions options;
    private final BooleanSupplier hasOwnCluster;
    private final ServerLog log;
    private volatile boolean isDeclined;

    /** @param hasOwnCluster whether this server's store belongs to a JetStream cluster that was not joined over a leaf node connection */
    public JetStreamExtension(BrokerOptions options, BooleanSupplier hasOwnCluster, ServerLog log) {
        this.options = options;
        this.hasOwnCluster = hasOwnCluster;
        this.log = log;
    }

    /** Whether this server must not found a JetStream cluster: its hub has agreed, or was not asked yet. */
    public boolean awaitsHub() {
        return options.extendsJetStream() && !isDeclined;
    }

    // ---- the leaf node ----

    /** Adds the wish to the CONNECT for {@code remote}, if there is one. */
    PeerInfo ask(PeerInfo connect, LeafRemote remote) {
        boolean isSystem = remote.account().isSystem();
        return asks(remote) ? connect.with(ASKED, isSystem ? OF_SYSTEM : OF_ACCOUNT) : connect;
    }

    private boolean asks(LeafRemote remote) {
        boolean canTakePart = !options.jetStream().enabled() || options.hasJetStreamCluster();
        return options.extendsJetStream() && canTakePart && !hasOwnCluster.getAsBoolean() && isAtHubOfSystem(remote);
    }

    private boolean isAtHubOfSystem(LeafRemote remote) {
        return options.leafNodes().remotes().stream()
                .filter(other -> other.account() != null && other.account().equals(options.effectiveSystemAccount()))
                .flatMap(other -> other.urls().stream())
                .anyMatch(url -> remote.options().urls().stream().anyMatch(url::isAt));
    }

    /** Notes what the hub has said; returns whether the connection is within one JetStream. */
    boolean answered(PeerInfo said, LeafRemote remote) {
        boolean isExtended = asks(remote) && said.is(AGREED);
        if (remote.account().isSystem() && options.extendsJetStream()) {
            isDeclined = !isExtended;
            report(said, isExtended);
        }
        return isExtended;
    }

    private void report(PeerInfo hub, boolean isExtended) {
        String name = Subjects.quote(hub.serverName());
        if (isExtended) {
            log.info("Extending JetStream domain " + Subjects.quote(domain()) + " of hub " + name);
        } else if (!hub.text("domain").equals(domain())) {
            log.info("JetStream not extended, domains differ: " + Subjects.quote(domain()) + " here, "
                    + Subjects.quote(hub.text("domain")) + " at hub " + name);
        } else if (hasOwnCluster.getAsBoolean()) {
            log.warn(
                    "JetStream not extended: this server's store belongs to a cluster of its own. Set extension_hint: no_extend to"
                            + " keep it so, or start all servers of this cluster with empty stores to extend hub "
                            + name);
        } else {
            log.warn(
                    "JetStream not extended: hub " + name
                            + " has no JetStream cluster that this kind of server can join, or does"
                            + " not bind this connection to its system account. Set extension_hint: no_extend to run JetStream apart");
        }
    }

    // ---- the hub ----

    /** Whether the connection of a leaf node that has sent {@code connect} is within one JetStream. */
    boolean agrees(PeerInfo connect, Account account) {
        boolean isSameAccount = account.isSystem()
                ? connect.text(ASKED).equals(OF_SYSTEM)
                : connect.text(ASKED).equals(OF_ACCOUNT)
                        && connect.text("remote_account").equals(account.name());
        return isSameAccount && connect.text("domain").equals(domain()) && canBeExtended();
    }

    private boolean canBeExtended() {
        JetStreamOptions jetStream = options.jetStream();
        boolean standsForOthers = !jetStream.enabled()
                && options.cluster().enabled()
                && (jetStream.domain() != null || jetStream.extensionHint() == ExtensionHint.WILL_EXTEND);
        return (options.hasJetStreamCluster() || standsForOthers)
                && !jetStream.defaultDomains().containsValue("");
    }

    /** Adds the decision to the INFO that binds a leaf node. */
    static PeerInfo tell(PeerInfo info, boolean isExtended) {
        return info.with(AGREED, isExtended);
    }

    // ---- both ----

    /** The subjects of JetStream that do not cross a connection of {@code account}. */
    List<String> keptApart(Account account, boolean isExtended) {
        if (isExtended || "".equals(options.jetStream().defaultDomains().get(account.name()))) {
            return List.of();
        }
        return account.isSystem() ? OF_SERVERS : OF_CLIENTS;
    }

    private String domain() {
        return Objects.requireNonNullElse(options.jetStream().domain(), "");
    }
}
