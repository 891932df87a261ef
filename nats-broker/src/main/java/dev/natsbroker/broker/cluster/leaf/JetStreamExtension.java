package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ExtensionHint;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.message.LeafOrigin;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.subject.RoutedSubjects;
import dev.natsbroker.broker.subject.ServerSubjects;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Negotiates whether a leaf node extends the JetStream of its hub. The leaf node requests this in its CONNECT, for the system account and for
 * each other account that it binds to the same hub, and the hub decides. Without the extension, JetStream subjects do not cross the
 * connection, and the other side is addressed by its domain. Thread-safe.
 */
public final class JetStreamExtension {
    /** The CONNECT field of the request: {@value #OF_SYSTEM} or {@value #OF_ACCOUNT}. A nats-server ignores it, and never accepts. */
    private static final String ASKED = "jvm_extends";

    private static final String AGREED = "jvm_extended";
    private static final String OF_SYSTEM = "system";
    private static final String OF_ACCOUNT = "account";
    private static final List<String> OF_CLIENTS =
            List.of("$JS.API.>", "$BROKER.API.>", "$KV.>", "$OBJ.>", RoutedSubjects.ALL);
    private static final List<String> OF_SERVERS =
            List.of("$JSC.>", "$NRG.>", "$JS.API.>", "$BROKER.API.>", "$KV.>", "$OBJ.>");

    /** Whether the store of a leaf node and the other servers of its cluster allow the extension. */
    public enum Eligibility {
        MAY_JOIN,
        /** Too few routes are up to decide. */
        UNKNOWN,
        /** This server or one of its peers belongs to a JetStream cluster other than the hub's. */
        OTHER_CLUSTER
    }

    private enum Answer {
        NONE,
        AGREED,
        OTHER_DOMAIN,
        REJECTED
    }

    private final Supplier<BrokerOptions> options;
    private final Supplier<Eligibility> eligibility;
    private final Supplier<LeafOrigin> origin;
    private final ServerLog log;
    /** The hub's latest response for the system account. */
    private volatile Answer answer = Answer.NONE;

    /** The suppliers are queried on each use. */
    public JetStreamExtension(
            Supplier<BrokerOptions> options,
            Supplier<Eligibility> eligibility,
            Supplier<LeafOrigin> origin,
            ServerLog log) {
        this.options = options;
        this.eligibility = eligibility;
        this.origin = origin;
        this.log = log;
    }

    /** Whether this server must not bootstrap a JetStream cluster, because it may still join that of its hub. */
    public boolean awaitsHub() {
        if (!isWanted() || eligibility.get() == Eligibility.OTHER_CLUSTER) {
            return false;
        }
        BrokerOptions now = options.get();
        return switch (answer) {
            case NONE, AGREED -> true;
            case OTHER_DOMAIN -> !now.cluster().enabled() && !now.gateway().enabled();
            case REJECTED -> now.jetStream().extensionHint() == ExtensionHint.WILL_EXTEND;
        };
    }

    // ---- the leaf node ----

    /** Whether this server is configured to extend its hub. */
    boolean isWanted() {
        return options.get().extendsJetStream();
    }

    /** Whether a new connection to {@code remote} would request the extension. */
    boolean asks(LeafRemote remote) {
        BrokerOptions now = options.get();
        boolean hasJetStream = now.jetStream().enabled();
        if (!isWanted() || hasJetStream && !now.hasJetStreamCluster() || eligibility.get() != Eligibility.MAY_JOIN) {
            return false;
        }
        if (remote.account().isSystem()) {
            return true;
        }
        // An account without JetStream may import the API on both sides, and its requests would run twice.
        boolean isUsed = !hasJetStream || now.jetStreamOf(remote.account().name()) != null;
        return isUsed && (answer == Answer.NONE || answer == Answer.AGREED) && isAtHubOfSystem(remote);
    }

    /** Adds the extension request to a CONNECT. */
    static PeerHandshake ask(PeerHandshake connect, Account account) {
        return connect.with(ASKED, account.isSystem() ? OF_SYSTEM : OF_ACCOUNT);
    }

    /** Tells the meta leader where a local client wants a stream, if this server can store it. */
    Message withOrigin(Message message) {
        boolean placesStream = message.origin() != null
                && ServerSubjects.placesStream(
                        message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
        return placesStream && options.get().jetStream().enabled()
                ? origin.get().addTo(message)
                : message;
    }

    private boolean isAtHubOfSystem(LeafRemote remote) {
        BrokerOptions now = options.get();
        return now.leafNodes().remotes().stream()
                .filter(other -> other.account() != null && other.account().equals(now.effectiveSystemAccount()))
                .flatMap(other -> other.urls().stream())
                .anyMatch(url -> remote.options().urls().stream().anyMatch(url::isAt));
    }

    /** Records the hub's response; returns whether the connection extends JetStream. */
    boolean answered(PeerHandshake hub, Account account, boolean hasAsked) {
        boolean isExtended = hasAsked && hub.is(AGREED);
        if (!account.isSystem() && hasAsked && !isExtended) {
            warnOfOtherName(hub, account.name(), hub.text("remote_account"));
        }
        if (!account.isSystem() || !isWanted()) {
            return isExtended;
        }
        String name = Subjects.quote(hub.serverName());
        if (isExtended) {
            answer = Answer.AGREED;
            log.info("Extending JetStream domain " + Subjects.quote(domain()) + " of hub " + name);
        } else if (!hub.text("domain").equals(domain())) {
            answer = Answer.OTHER_DOMAIN;
            log.info("JetStream not extended, domains differ: " + Subjects.quote(domain()) + " here, "
                    + Subjects.quote(hub.text("domain")) + " at hub " + name);
        } else if (hasAsked) {
            answer = Answer.REJECTED;
            log.warn(
                    "JetStream not extended: hub " + name
                            + " has no JetStream cluster that this server may join, or does not"
                            + " bind this connection to its system account. Set extension_hint: no_extend to run a separate JetStream");
        } else if (eligibility.get() == Eligibility.OTHER_CLUSTER) {
            log.warn(
                    "JetStream not extended: this server belongs to a cluster of its own. Set extension_hint: no_extend to"
                            + " keep it separate, or start all servers of this cluster with empty stores to extend hub "
                            + name);
        }
        return isExtended;
    }

    /** The servers of a JetStream cluster know an account by its name, so two names are two accounts, each with its own streams. */
    private void warnOfOtherName(PeerHandshake hub, String here, String atHub) {
        if (!atHub.isEmpty() && !atHub.equals(here) && hub.text("domain").equals(domain())) {
            log.warn("JetStream not extended for account " + Subjects.quote(here) + ": hub "
                    + Subjects.quote(hub.serverName())
                    + " binds its remote to account " + Subjects.quote(atHub)
                    + ", whose streams its clients do not see. Add an account "
                    + Subjects.quote(atHub)
                    + " with JetStream to this server, and move the users and the remote to it");
        }
    }

    // ---- the hub ----

    /** Whether the hub accepts the extension for a leaf node that sent {@code connect}. */
    boolean agrees(PeerHandshake connect, Account account) {
        boolean isSameAccount = account.isSystem()
                ? connect.text(ASKED).equals(OF_SYSTEM)
                : connect.text(ASKED).equals(OF_ACCOUNT)
                        && connect.text("remote_account").equals(account.name());
        return isSameAccount && connect.text("domain").equals(domain()) && canBeExtended();
    }

    private boolean canBeExtended() {
        BrokerOptions now = options.get();
        JetStreamOptions jetStream = now.jetStream();
        boolean standsForOthers = !jetStream.enabled()
                && now.cluster().enabled()
                && (jetStream.domain() != null || jetStream.extensionHint() == ExtensionHint.WILL_EXTEND);
        return (now.hasJetStreamCluster() || standsForOthers)
                && jetStream.extensionHint() != ExtensionHint.NO_EXTEND
                && !jetStream.defaultDomains().containsValue("");
    }

    /** Adds the decision to the INFO that binds a leaf node. */
    static PeerHandshake addTo(PeerHandshake info, boolean isExtended) {
        return info.with(AGREED, isExtended);
    }

    // ---- both ----

    /** The JetStream subjects that do not cross a connection of {@code account}. */
    List<String> keptApart(Account account, boolean isExtended) {
        if (isExtended || "".equals(options.get().jetStream().defaultDomains().get(account.name()))) {
            return isExtended ? List.of() : List.of(RoutedSubjects.ALL);
        }
        return account.isSystem() ? OF_SERVERS : OF_CLIENTS;
    }

    private String domain() {
        return Objects.requireNonNullElse(options.get().jetStream().domain(), "");
    }
}
