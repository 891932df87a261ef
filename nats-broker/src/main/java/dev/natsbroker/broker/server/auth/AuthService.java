package dev.natsbroker.broker.server.auth;

import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.auth.JwtValidity;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jwt.AccountChange;
import dev.natsbroker.broker.jwt.AccountResolver;
import dev.natsbroker.broker.jwt.ExpiringJwts;
import dev.natsbroker.broker.jwt.OperatorMode;
import dev.natsbroker.broker.jwt.TokenAuthenticator;
import dev.natsbroker.broker.jwt.TrustedOperators;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.server.service.ControlLane;
import dev.natsbroker.broker.server.service.Environment;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.Service;
import dev.natsbroker.broker.system.Administration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Holds the rules that authenticate connections, and has the accounts of operator mode reloaded when they change. Thread-safe to read. */
public final class AuthService implements Service {
    private final LoginServices logins;
    private final Disk disk;
    private final BrokerClock clock;
    private final Consumer<Collection<String>> reloadAccounts;
    private final AccountRenewal renewal;
    private volatile ServerConfiguration inForce;

    /** @param reloadAccounts applies the present JWTs of these accounts, and what time has changed in any account */
    public AuthService(
            ServerConfiguration initial,
            LoginServices logins,
            Environment environment,
            ControlLane control,
            Consumer<Collection<String>> reloadAccounts) {
        this.inForce = initial;
        this.logins = logins;
        this.disk = environment.disk();
        this.clock = environment.clock();
        this.reloadAccounts = reloadAccounts;
        this.renewal = new AccountRenewal(environment, control, this::renew, this::changesAt);
        AccountResolver resolver = logins.resolver();
        if (resolver != null) {
            resolver.connect(renewal.worker(), reloadAccounts, () -> Objects.requireNonNull(inForce.operator()));
        }
    }

    /** The configuration in effect. */
    public ServerConfiguration configuration() {
        return inForce;
    }

    /** The current rules. */
    public ConnectionAdmission admission() {
        return inForce.admission();
    }

    /** The JWT of an account; empty outside of operator mode. */
    public String accountToken(String account) {
        return operatorMode().map(mode -> mode.tokenOf(account)).orElse("");
    }

    /** The JWTs of operator mode and of the leaf node remotes that expire. */
    public List<JwtValidity> expiringJwts() {
        List<JwtValidity> all =
                new ArrayList<>(operatorMode().map(ExpiringJwts::of).orElse(List.of()));
        inForce.credentials()
                .remotes()
                .forEach((file, credentials) -> all.addAll(ExpiringJwts.ofRemote(file, credentials)));
        return all;
    }

    /** Why no trusted operator is valid; null if one is, and outside of operator mode. */
    public @Nullable String operatorProblem() {
        return operatorMode()
                .map(mode -> mode.operators().problemOfAll(clock.now().getEpochSecond()))
                .orElse(null);
    }

    /** Has the resolver look up an account that this server does not know. */
    public void lookUp(String account) {
        Optional.ofNullable(logins.resolver()).ifPresent(resolver -> resolver.find(account));
    }

    /** Has the resolver fetch the known accounts again. */
    public void lookUpAgain() {
        Optional.ofNullable(logins.resolver())
                .ifPresent(resolver -> operatorMode().ifPresent(resolver::findAgain));
    }

    /** What requests in the system account can change; {@code reload} is null if they cannot reload the configuration. */
    public Administration administration(@Nullable Runnable reload) {
        Supplier<TrustedOperators> operators =
                () -> operatorMode().orElseThrow().operators();
        return new Administration(
                reload,
                logins.registry(() -> inForce.options().authorization().operator(), operators, disk, reloadAccounts),
                operators);
    }

    private Optional<OperatorMode> operatorMode() {
        return Optional.ofNullable(inForce.operator()).map(TokenAuthenticator::mode);
    }

    @Override
    public void start() {
        renewal.schedule();
    }

    @Override
    public Runnable prepareReload(ServerConfiguration next) {
        Runnable resolverChange = logins.prepareResolver(inForce, next, clock);
        return () -> {
            resolverChange.run();
            inForce = next;
            renewal.schedule();
        };
    }

    @Override
    public Runnable prepareAccounts(ServerConfiguration next, AccountChange change) {
        return () -> {
            long before = changesAt();
            inForce = next;
            if (changesAt() != before) {
                renewal.schedule();
            }
        };
    }

    private void renew() {
        reloadAccounts.accept(List.of());
    }

    private long changesAt() {
        return operatorMode().map(OperatorMode::changesAt).orElse(0L);
    }

    /** Its threads exist before the other services open, so they must be stopped even if one of those fails. */
    public void stopWorkers() {
        logins.workers().forEach(ExecutorService::shutdownNow);
        renewal.close();
    }
}
