package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.cluster.SimulatedClient.Arrival;
import dev.natsbroker.broker.cluster.SimulatedClient.Listening;
import dev.natsbroker.broker.transport.simulation.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Clients of a {@link SimulatedNetwork} that do what chance says, while the network breaks and heals. As soon as it is whole, messages have to
 * arrive as if all clients were connected to one server.
 */
final class Simulation implements AutoCloseable {
    private static final int CLIENTS_MAX = 12;
    private static final List<String> TOKENS = List.of("a", "b", "c");
    private static final List<String> QUEUES = List.of("q1", "q2");
    /** A server keeps the way of a reply to another cluster for two seconds. */
    private static final Duration REPLIES_FORGOTTEN = Duration.ofSeconds(3);

    private final RandomGenerator random;
    private final Scheduler scheduler;
    private final RandomFaults faults;
    private final SimulatedNetwork network;
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final Map<String, Publication> publications = new LinkedHashMap<>();
    private final List<String> story = new ArrayList<>();
    private int count;

    Simulation(long seed) {
        this.network = SimulatedNetwork.planned(seed, Topology::ofAnyKind);
        this.scheduler = network.scheduler();
        this.random = scheduler.random();
        this.faults = new RandomFaults(
                network, this::tell, server -> clientsOf(server).forEach(this::leave));
        tell("seed " + seed + ": " + network);
    }

    /** Returns the digest of all that has happened. */
    long run(int rounds) {
        try {
            // The others join later.
            network.servers().stream().filter(server -> random.nextInt(4) > 0).forEach(SimulatedServer::start);
            for (int round = 0; round < rounds; round++) {
                for (int steps = 3 + random.nextInt(16); steps > 0; steps--) {
                    step();
                    scheduler.takeSteps(random.nextInt(1 << random.nextInt(9)));
                }
                settle();
                exchange();
            }
            leaveNothing();
            return scheduler.history().digest();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(String.join("\n", story), e);
        }
    }

    private int next() {
        return ++count;
    }

    private void tell(String what) {
        story.add(what);
        scheduler.history().note("test", what);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    // ---- what happens ----

    private void step() {
        int chance = random.nextInt(100);
        if (chance >= 70 || network.running().isEmpty()) {
            faults.strike();
        } else if (clients.isEmpty() || chance < 12) {
            if (clients.size() < CLIENTS_MAX) {
                connect(any(network.running()), any(Topology.ACCOUNTS));
            }
        } else if (chance < 42) {
            tell("subscribe " + any(clients).subscribe(pattern(), random.nextInt(3) == 0 ? any(QUEUES) : null));
        } else if (chance < 54) {
            unsubscribe(any(clients));
        } else if (chance < 58) {
            leave(any(clients));
        } else {
            publish(any(clients), subject(), null, false);
        }
    }

    private SimulatedClient connect(SimulatedServer server, String account) {
        SimulatedClient added = network.connect("c" + next(), server, account);
        clients.add(added);
        tell("connect " + added);
        return added;
    }

    private void unsubscribe(SimulatedClient client) {
        if (!client.listening().isEmpty()) {
            Listening gone = any(client.listening());
            tell("unsubscribe " + gone);
            client.unsubscribe(gone);
        }
    }

    private void leave(SimulatedClient client) {
        tell("leave " + client);
        clients.remove(client);
        client.takeArrivals().forEach(this::note);
        client.close();
    }

    private List<SimulatedClient> clientsOf(SimulatedServer server) {
        return clients.stream().filter(client -> client.server() == server).toList();
    }

    private String subject() {
        return "t." + any(TOKENS) + (random.nextBoolean() ? "" : "." + any(TOKENS));
    }

    private String pattern() {
        return switch (random.nextInt(8)) {
            case 0 -> "t.*";
            case 1 -> "t.>";
            case 2 -> "t.*." + any(TOKENS);
            case 3 -> "t." + any(TOKENS) + ".*";
            case 4 -> ">";
            default -> subject();
        };
    }

    // ---- until all servers know everything ----

    private void settle() {
        tell("whole again after " + network.heal());
        List<Listening> marks = new ArrayList<>();
        for (SimulatedServer server : network.servers()) {
            for (String account : Topology.ACCOUNTS) {
                marks.add(clientAt(server, account).subscribe("mark." + server, null));
            }
        }
        network.awaitNothing(this::wrongInterest, REPLIES_FORGOTTEN);
        for (SimulatedServer server : network.servers()) {
            assertThat(server.broker().view().clients().open())
                    .as("clients of %s", server)
                    .hasSameSizeAs(clientsOf(server));
            for (String account : Topology.ACCOUNTS) {
                assertThat(server.subjects(account).stream().filter(subject -> subject.startsWith("mark.")))
                        .as("one way from %s to each server in %s", server, account)
                        .hasSameSizeAs(network.servers());
            }
        }
        marks.forEach(each -> each.client().unsubscribe(each));
    }

    private SimulatedClient clientAt(SimulatedServer server, String account) {
        return clientsOf(server).stream()
                .filter(client -> client.account().equals(account))
                .findFirst()
                .orElseGet(() -> connect(server, account));
    }

    /** Each server has to know the subjects that somebody listens to, and no others. */
    private List<String> wrongInterest() {
        List<String> wrong = new ArrayList<>();
        for (String account : Topology.ACCOUNTS) {
            Set<String> expected = clients.stream()
                    .filter(client -> client.account().equals(account))
                    .flatMap(client -> client.listening().stream())
                    .map(Listening::subject)
                    .collect(Collectors.toCollection(TreeSet::new));
            for (SimulatedServer server : network.servers()) {
                Set<String> known = new TreeSet<>(server.subjects(account));
                if (!known.equals(expected)) {
                    wrong.add("interest at " + server + " in " + account + " is " + known + ", not " + expected);
                }
            }
        }
        return wrong;
    }

    // ---- messages ----

    private void publish(SimulatedClient client, String subject, @Nullable String reply, boolean isCertain) {
        Publication published = Publication.among(clients, "m" + next(), client, subject, isCertain);
        publications.put(published.text(), published);
        tell("publish " + published + (reply == null ? "" : " with reply to " + reply));
        client.publish(subject, reply, published.text());
    }

    private void exchange() {
        for (int i = 0; i < 8; i++) {
            SimulatedClient publisher = any(clients);
            if (random.nextInt(4) == 0) {
                Listening inbox = publisher.subscribe("t.inbox." + next(), null);
                publish(publisher, subject(), inbox.subject(), true);
            } else {
                publish(publisher, subject(), null, true);
            }
        }
        do {
            network.await(
                    "messages", () -> scheduler.isQuiet() || clients.stream().anyMatch(SimulatedClient::hasArrivals));
            receive();
        } while (!scheduler.isQuiet());
        publications
                .values()
                .forEach(each ->
                        assertThat(each.missing()).as("who misses %s", each).isEmpty());
    }

    /** Requests are answered at once, when not all servers know of the inbox yet. */
    private void receive() {
        for (SimulatedClient client : clients) {
            for (Arrival arrival : client.takeArrivals()) {
                note(arrival);
                if (arrival.reply() != null) {
                    publish(client, arrival.reply(), null, true);
                }
            }
        }
    }

    private void note(Arrival arrival) {
        Objects.requireNonNull(publications.get(arrival.text()), () -> "Nobody has published " + arrival)
                .add(arrival);
    }

    // ---- the end ----

    private void leaveNothing() {
        tell("end");
        clients.forEach(SimulatedClient::unsubscribeFromAll);
        network.awaitNothing(this::wrongInterest, REPLIES_FORGOTTEN);
        receive();
    }

    @Override
    public void close() {
        network.close();
    }
}
