package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.auth.CredentialsFile;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.transport.TlsDialer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Keeps the remotes in line with the options. Guarded by the life cycle lock of the broker, except for {@link #all}. */
final class LeafRemotes {
    private final LeafNodes nodes;
    private final Accounts accounts;
    private final List<LeafRemote> remotes = new CopyOnWriteArrayList<>();

    /** @throws IllegalArgumentException if a remote cannot be used */
    LeafRemotes(BrokerOptions options, LeafNodes nodes) {
        this.nodes = nodes;
        this.accounts = nodes.host().accounts();
        load(options).forEach(this::add);
    }

    /**
     * Reads the files of the configured remotes, and changes nothing.
     *
     * @throws IllegalArgumentException if a remote cannot be used
     */
    List<RemoteSetup> load(BrokerOptions options) {
        return options.leafNodes().remotes().stream()
                .map(remote -> load(remote, options))
                .toList();
    }

    private RemoteSetup load(LeafRemoteOptions remote, BrokerOptions options) {
        RemoteSetup present = remotes.stream()
                .map(LeafRemote::setup)
                .filter(each -> each.options().connectsLike(remote))
                .findFirst()
                .orElse(null);
        // In operator mode accounts come and go by their JWTs, whose updates must not fail for a remote.
        if (present == null || !options.authorization().operator().isEnabled()) {
            requireAccount(remote, options);
        }
        return setupOf(
                remote, credentials(remote.credentials(), present), nodes.host().clock());
    }

    static RemoteSetup setupOf(LeafRemoteOptions remote, @Nullable CredentialsFile credentials, BrokerClock clock) {
        TlsOptions tls = Objects.requireNonNullElseGet(remote.tls(), TlsOptions::defaults);
        String seed = credentials == null ? remote.seed() : credentials.seed();
        return new RemoteSetup(remote, credentials, seed == null ? null : NKey.ofSeed(seed), new TlsDialer(tls, clock));
    }

    static void requireAccount(LeafRemoteOptions remote, BrokerOptions options) {
        String name = RemoteSetup.accountOf(remote);
        boolean exists = options.accounts().containsKey(name)
                || name.equals(Account.DEFAULT_NAME)
                || name.equals(options.effectiveSystemAccount());
        if (!exists) {
            throw new IllegalArgumentException("leafnodes remote " + remote.urls() + ": there is no account \"" + name
                    + "\"; define it in accounts");
        }
    }

    /** An unchanged remote does without its file. */
    private @Nullable CredentialsFile credentials(@Nullable Path file, @Nullable RemoteSetup present) {
        if (file == null) {
            return null;
        }
        try {
            return read(file);
        } catch (IllegalArgumentException e) {
            if (present == null) {
                throw e;
            }
            nodes.host().log().warn(e.getMessage() + "; the remote keeps those that it has");
            return present.credentials();
        }
    }

    static CredentialsFile read(Path file) {
        try {
            return CredentialsFile.parse(CredentialsFile.textOf(file));
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "leafnodes credentials " + file + " cannot be used: " + e.getMessage(), e);
        }
    }

    void start() {
        remotes.forEach(LeafRemote::start);
    }

    /** Applies what {@link #load} has returned, once the accounts exist. A changed remote is removed and added. */
    void apply(List<RemoteSetup> wanted) {
        List<RemoteSetup> added = new ArrayList<>(wanted);
        for (LeafRemote remote : List.copyOf(remotes)) {
            Optional<RemoteSetup> kept = added.stream()
                    .filter(setup -> remote.setup().connectsLike(setup) && !isReplaced(remote.account()))
                    .findFirst();
            kept.ifPresent(added::remove);
            kept.ifPresentOrElse(remote::use, () -> remove(remote));
        }
        for (RemoteSetup setup : added) {
            nodes.host().log().info("Leafnode " + setup + " added");
            add(setup).start();
        }
    }

    /** The present remotes. Any thread. */
    List<LeafRemote> all() {
        return List.copyOf(remotes);
    }

    /** Whether a remote belongs to one of these accounts. */
    boolean useAny(Set<String> names) {
        return remotes.stream()
                .anyMatch(remote -> names.contains(remote.account().name()));
    }

    /** Renews the remotes whose accounts were replaced. */
    void followAccounts() {
        apply(remotes.stream().map(LeafRemote::setup).toList());
    }

    /** An account whose JWT was deleted and pushed again is a new object. */
    private boolean isReplaced(Account account) {
        Account current = accounts.find(account.name());
        return current != null && current != account;
    }

    private LeafRemote add(RemoteSetup setup) {
        LeafRemote added = new LeafRemote(nodes, setup, accounts.require(RemoteSetup.accountOf(setup.options())));
        remotes.add(added);
        return added;
    }

    private void remove(LeafRemote remote) {
        nodes.host().log().info("Leafnode " + remote.setup() + " removed");
        remotes.remove(remote);
        remote.stop(CloseReason.CLIENT_CLOSED);
    }

    void stop() {
        remotes.forEach(remote -> remote.stop(CloseReason.SERVER_SHUTDOWN));
    }
}
