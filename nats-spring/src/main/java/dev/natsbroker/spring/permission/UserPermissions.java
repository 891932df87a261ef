package dev.natsbroker.spring.permission;

import dev.natsbroker.spring.config.ListenerOperation;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.connection.DeniedSubjects;
import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.permission.Permission.Need;
import dev.natsbroker.spring.topology.Provision;
import dev.natsbroker.spring.topology.Topology;
import io.nats.client.Connection;
import io.nats.client.Options;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The least permissions for the listeners and declarations of one connection. Takes no request to a server. Not thread-safe. */
public final class UserPermissions {
    private final PermissionList list = new PermissionList();
    private final NatsConnectionFactory connection;
    private final String api;
    private final Topology topology;
    private final ListenerPermissions listeners;

    /** What the server denies, in words. */
    public record Missing(List<String> essential, List<String> others) {}

    /** @param inboxPrefix counts until the connection is established */
    public UserPermissions(NatsConnectionFactory connection, String inboxPrefix, Topology topology) {
        this.connection = connection;
        this.api = connection.getJetStreamOptions().getPrefix();
        this.topology = topology;
        this.listeners = new ListenerPermissions(list, api, topology);
        Connection open = connection.getConnectionIfPresent();
        String inboxes = open == null ? inboxPrefix : open.getOptions().getInboxPrefix();
        list.subscribe(Need.ESSENTIAL, "receive replies and messages", inboxes + (inboxes.endsWith(".") ? ">" : ".>"));
        list.publish(
                Need.OPTIONAL,
                "publish in order across subjects, and have the server store dead letters",
                api + "STREAM.NAMES");
    }

    /** For a connection of which only the listeners are known. */
    public static UserPermissions of(NatsConnectionFactory connection, Collection<NatsListenerContainer> listeners) {
        UserPermissions permissions =
                new UserPermissions(connection, Options.DEFAULT_INBOX_PREFIX, new Topology(Map.of(), List.of()));
        permissions.addListeners(listeners, List.of());
        return permissions;
    }

    /** Leaves out those of other connections. */
    public void addListeners(Collection<NatsListenerContainer> containers, List<ListenerOperation> methods) {
        containers.stream()
                .filter(each -> each.getConnectionFactory() == connection)
                .sorted(Comparator.comparing(NatsListenerContainer::getId))
                .forEach(listeners::add);
        methods.stream()
                .filter(each -> each.connection().equals(connection.getName()))
                .forEach(listeners::add);
    }

    /** Call it after {@link #addListeners}, which tells the streams for dead letters from the others. */
    public void addDeclarations(Provision provision) {
        new DeclaredPermissions(list, api, provision, listeners).add(topology);
    }

    /** A key-value bucket that the starter creates when it first needs it. */
    public void addBucket(String name) {
        StreamPermissions bucket = new StreamPermissions(list, api, StreamPermissions.ofBucket(name));
        bucket.provision(Provision.CREATE, Need.ESSENTIAL);
        bucket.useBucket();
    }

    public void addSchemaBucket(String name, boolean registers, Provision provision) {
        StreamPermissions bucket = new StreamPermissions(list, api, StreamPermissions.ofBucket(name));
        bucket.provision(registers && provision.mayCreate() ? Provision.CREATE : Provision.VALIDATE, Need.ESSENTIAL);
        bucket.getMessages(Need.ESSENTIAL, "look up schemas");
        if (registers) {
            bucket.writeBucket();
        }
    }

    /** The block for a user in {@code nats.conf}. */
    public String toConfiguration() {
        return list.toConfiguration();
    }

    /** A server does not announce a new permission. So a denied publish counts until it should have been denied again. */
    public Missing missingIn(List<DeniedSubjects.Denial> denials) {
        Set<String> essential = new TreeSet<>();
        Set<String> others = new TreeSet<>();
        for (DeniedSubjects.Denial denial : denials) {
            Permission lacked = list.lackedIn(denial).orElse(null);
            if (denial.isSubscription()
                    || denial.age().compareTo(lacked == null ? Permission.USUAL_INTERVAL : lacked.interval()) < 0) {
                (lacked != null && lacked.need() == Need.ESSENTIAL ? essential : others).add(describe(denial, lacked));
            }
        }
        return new Missing(List.copyOf(essential), List.copyOf(others));
    }

    private static String describe(DeniedSubjects.Denial denial, @Nullable Permission lacked) {
        String fact =
                "The user may not " + (denial.isSubscription() ? "subscribe" : "publish") + " to " + denial.subject();
        return lacked == null
                ? fact
                : fact + "; to " + lacked.purpose() + ", permit " + String.join(" and ", lacked.subjects());
    }
}
