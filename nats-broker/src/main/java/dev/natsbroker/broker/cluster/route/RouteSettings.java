package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerLogin;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.transport.PeerTls;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the routes of this server go by. Immutable.
 *
 * @param options the configuration
 * @param info what the server says of itself, without the name of its cluster
 * @param systemAccount the account of system events; null if there is none
 * @param hasJetStream whether this server stores streams
 * @param maxControlLine the limit for control lines of clients, in bytes
 * @param limits how long a route may take for what it does
 * @param tls the TLS of all routes, or null for plain text
 * @param imports the subjects that this server wants to have from others
 * @param exports the subjects that others may have from this server
 */
record RouteSettings(
        ClusterOptions options,
        PeerHandshake info,
        @Nullable String systemAccount,
        boolean hasJetStream,
        int maxControlLine,
        PeerLimits limits,
        @Nullable PeerTls tls,
        Permissions imports,
        Permissions exports) {
    /** An hour: of two servers that nobody has configured, neither hears of the other again when their network is back. */
    private static final int DEFAULT_RETRIES = 120;

    /** The rules for subscriptions on the other side of a route. */
    static Permissions permissions(SubjectRules rules) {
        return Permissions.of(new PermissionOptions(SubjectRules.allowAll(), rules, null));
    }

    /** Whether others have to sign in again, because they may do something else than by {@code before}. */
    boolean changesRightsOf(RouteSettings before) {
        return !Objects.equals(options.login(), before.options.login())
                || !options.importSubjects().equals(before.options.importSubjects())
                || !options.exportSubjects().equals(before.options.exportSubjects());
    }

    /** What this server says first when it connects to another one with {@code login}, without the name of its cluster. */
    PeerHandshake credentials(@Nullable ServerLogin login) {
        return PeerHandshake.empty()
                .withAlways("echo", true)
                .withAlways("verbose", false)
                .withAlways("pedantic", false)
                .with("user", login == null ? "" : login.user())
                .with("pass", login == null || login.password() == null ? "" : login.password())
                .withAlways("tls_required", options.tls() != null)
                .withAlways("headers", true)
                .with("name", info.serverId())
                .with("lnoc", true);
    }

    /** Whether the subject of {@code message} is denied for export. */
    boolean withholds(Message message) {
        return exports.hasSubscribeDeny()
                && !exports.mayReceive(message.subjectBuffer(), message.subjectOffset(), message.subjectLength(), null);
    }

    /** How other servers sign in. */
    PeerLogin login() {
        return new PeerLogin(options.login(), options.tls());
    }

    /**
     * What the certificate of the server at {@code host} has to hold. Servers that others have told of come with an address, while
     * certificates hold names: those of the configured servers are good for all.
     */
    String certificateNameOf(String host) {
        return isAddress(host)
                ? options.routes().stream()
                        .map(ServerUrl::host)
                        .filter(name -> !isAddress(name))
                        .findFirst()
                        .orElse(host)
                : host;
    }

    private static boolean isAddress(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    /** The number of connections over which accounts are spread. */
    int poolSize() {
        return Math.max(1, options.poolSize());
    }

    /** How often this server looks for one that nobody has configured, and that does not answer. */
    int implicitAttempts() {
        return 1 + (options.connectRetries() > 0 ? options.connectRetries() : DEFAULT_RETRIES);
    }

    boolean isPooled() {
        return options.poolSize() > 0;
    }

    /** The accounts with connections of their own; that of the system always has one, unless there is no pool. */
    List<String> pinnedAccounts() {
        List<String> pinned = new ArrayList<>(options.accounts());
        if (isPooled() && systemAccount != null && !pinned.contains(systemAccount)) {
            pinned.add(systemAccount);
        }
        return pinned;
    }
}
