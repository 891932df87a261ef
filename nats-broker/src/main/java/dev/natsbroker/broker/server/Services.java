package dev.natsbroker.broker.server;

import dev.natsbroker.broker.console.ConsolePart;
import dev.natsbroker.broker.jwt.AccountChange;
import dev.natsbroker.broker.mqtt.port.MqttPart;
import dev.natsbroker.broker.server.service.Part;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.Service;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/** The open services of a broker, which go through each step of {@link Service} together. Guarded by the life cycle lock of the broker. */
final class Services {
    /** The optional parts. Nothing else in the engine depends on their packages. */
    static final List<Part> PARTS = List.of(new MqttPart(), new ConsolePart());

    private final List<Service> inOrder = new ArrayList<>();

    /** Adds a service that was just opened, and returns it. */
    <S extends Service> S add(S service) {
        inOrder.add(service);
        return service;
    }

    void start() {
        inOrder.forEach(Service::start);
    }

    /** Applies a configuration to all services, or to none if one rejects it. */
    void reload(ServerConfiguration next) {
        apply(service -> service.prepareReload(next));
    }

    /** The same for a change of some accounts. */
    void changeAccounts(ServerConfiguration next, AccountChange change) {
        apply(service -> service.prepareAccounts(next, change));
    }

    private void apply(Function<Service, Runnable> prepare) {
        List<Runnable> changes = inOrder.stream().map(prepare).toList();
        changes.forEach(Runnable::run);
    }

    void enterLameDuckMode() {
        inOrder.forEach(Service::stopAccepting);
        reversed().forEach(Service::enterLameDuckMode);
    }

    void stop() {
        inOrder.forEach(Service::stopAccepting);
        inOrder.forEach(Service::prepareStop);
        inOrder.forEach(Service::stop);
        reversed().forEach(Service::close);
    }

    private List<Service> reversed() {
        List<Service> reversed = new ArrayList<>(inOrder);
        Collections.reverse(reversed);
        return reversed;
    }
}
