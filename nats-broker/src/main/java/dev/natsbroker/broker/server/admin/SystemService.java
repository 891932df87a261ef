package dev.natsbroker.broker.server.admin;

import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jwt.AccountChange;
import dev.natsbroker.broker.monitoring.SharedPages;
import dev.natsbroker.broker.runtime.FairExecutor;
import dev.natsbroker.broker.server.service.ControlLane;
import dev.natsbroker.broker.server.service.Environment;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.ServerContext;
import dev.natsbroker.broker.server.service.Service;
import dev.natsbroker.broker.system.Administration;
import dev.natsbroker.broker.system.SystemContext;
import dev.natsbroker.broker.system.SystemServices;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/** The services and events of the system account, with the threads that execute their requests. */
public final class SystemService implements Service {
    private final ExecutorService worker;
    private final ExecutorService commands;
    private final SystemServices services;

    /** @param administration what requests can change */
    public SystemService(ServerContext server, SharedPages pages, Administration administration) {
        Environment environment = server.environment();
        ControlLane control = server.control();
        this.worker = environment.machine().occasionalThread("nats-system");
        this.commands = environment.machine().occasionalThread("nats-commands");
        SystemContext context = new SystemContext(
                server.view(),
                server.log(),
                environment.machine().process(),
                control.lane(),
                control.intake("A request to the server"),
                control.intake("A request of an account to the server"),
                control.publishers()::of,
                new FairExecutor(worker),
                commands);
        this.services = new SystemServices(
                context,
                () -> pages.pagesOf(server.view(), server.log()),
                new Nuid(environment.random())::next,
                administration);
        services.start();
    }

    public SystemServices services() {
        return services;
    }

    @Override
    public Runnable prepareReload(ServerConfiguration next) {
        return services::reload;
    }

    @Override
    public Runnable prepareAccounts(ServerConfiguration next, AccountChange change) {
        return () -> services.serveAccounts(change.accounts());
    }

    @Override
    public void enterLameDuckMode() {
        services.leaving("LAMEDUCK");
    }

    @Override
    public void stop() {
        services.leaving("SHUTDOWN");
    }

    /** Runs before the control lane stops, because the worker may be waiting for that lane. */
    @Override
    public void close() {
        commands.shutdownNow();
        worker.shutdownNow();
        try {
            commands.awaitTermination(1, TimeUnit.SECONDS);
            worker.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
