package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.cluster.Import.Subjects;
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
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Clients of a {@link SimulatedNetwork} that do what chance says, while the network breaks and heals. As soon as it is whole, messages have to
 * arrive as {@link Reach} says: once at each subscription, and once in each queue group.
 */
final class Simulation implements AutoCloseable {
    private static final int CLIENTS_MAX = 12;
    private static final int SUBSCRIPTIONS_A_ROUND = 6;
    private static final int MESSAGES_A_ROUND = 24;
    /** The first token of the subjects that no import covers. */
    private static final String PLAIN = "t";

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
                connect(any(network.running()), any(Site.ACCOUNTS));
            }
        } else if (chance < 42) {
            subscribe();
        } else if (chance < 54) {
            unsubscribe(any(clients));
        } else if (chance < 58) {
            leave(any(clients));
        } else {
            publish(false);
        }
    }

    private SimulatedClient connect(SimulatedServer server, String account) {
        SimulatedClient added = network.connect("c" + next(), server, account);
        clients.add(added);
        tell("connect " + added);
        return added;
    }

    private void subscribe() {
        Subjects subjects = anySubjects(random.nextInt(4) == 0 ? Import::from : Import::to);
        String queue = random.nextBoolean() ? any(QUEUES) : null;
        tell("subscribe " + anyClientFor(subjects).subscribe(pattern(subjects.token()), queue));
    }

    /** One side of an import, or the subjects without one. */
    private Subjects anySubjects(Function<Import, Subjects> side) {
        List<Import> imports = network.topology().imports();
        return imports.isEmpty() || random.nextInt(3) == 0
                ? new Subjects(any(Site.ACCOUNTS), PLAIN)
                : side.apply(any(imports));
    }

    private SimulatedClient anyClientFor(Subjects subjects) {
        List<SimulatedClient> ofAccount = clients.stream()
                .filter(client -> client.account().equals(subjects.account()))
                .toList();
        return any(ofAccount.isEmpty() ? clients : ofAccount);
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
        arrivalsAt(client).forEach(arrival -> publicationOf(arrival).add(arrival));
        client.close();
    }

    private List<SimulatedClient> clientsOf(SimulatedServer server) {
        return clients.stream().filter(client -> client.server() == server).toList();
    }

    private String subject(String first) {
        return first + "." + any(TOKENS) + (random.nextBoolean() ? "" : "." + any(TOKENS));
    }

    private String pattern(String first) {
        return switch (random.nextInt(8)) {
            case 0 -> first + ".*";
            case 1, 2 -> first + ".>";
            case 3 -> first + ".*." + any(TOKENS);
            case 4 -> first + "." + any(TOKENS) + ".*";
            case 5 -> ">";
            default -> subject(first);
        };
    }

    // ---- until all servers know everything ----

    private void settle() {
        tell("whole again after " + network.heal());
        List<Listening> marks = new ArrayList<>();
        for (SimulatedServer server : network.servers()) {
            for (String account : Site.ACCOUNTS) {
                marks.add(clientAt(server, account).subscribe("mark." + server, null));
            }
        }
        for (int i = 0; i < SUBSCRIPTIONS_A_ROUND; i++) {
            subscribe();
        }
        network.awaitNothing(this::wrongInterest, REPLIES_FORGOTTEN);
        for (SimulatedServer server : network.servers()) {
            assertThat(server.broker().view().clients().open())
                    .as("clients of %s", server)
                    .hasSameSizeAs(clientsOf(server));
            for (String account : Site.ACCOUNTS) {
                assertThat(server.subjects(account).stream().filter(subject -> subject.startsWith("mark.")))
                        .as("the ways from %s to each server in %s", server, account)
                        .doesNotHaveDuplicates();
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

    /**
     * Each server has to know the subjects that somebody within its reach listens to, and no others. The subjects of imports are left out
     * while there are subscriptions, and those of service imports always.
     */
    private List<String> wrongInterest() {
        List<Listening> subscriptions = subscriptions();
        Predicate<String> isCompared = subscriptions.isEmpty()
                ? Predicate.not(this::isOfServiceImport)
                : subject -> subject.equals(">") || subject.startsWith(PLAIN + ".") || subject.startsWith("mark.");
        List<String> wrong = new ArrayList<>();
        for (SimulatedServer server : network.servers()) {
            for (String account : Site.ACCOUNTS) {
                Reach reach = new Reach(network.topology().siteOf(server), account, PLAIN);
                Set<String> expected = subscriptions.stream()
                        .filter(each -> reach.includes(each.client()))
                        .map(Listening::subject)
                        .filter(isCompared)
                        .collect(Collectors.toCollection(TreeSet::new));
                Set<String> known = server.subjects(account).stream()
                        .filter(isCompared)
                        .collect(Collectors.toCollection(TreeSet::new));
                if (!known.equals(expected)) {
                    wrong.add("interest at " + server + " in " + account + " is " + known + ", not " + expected);
                }
            }
        }
        return wrong;
    }

    /** Whether a service import asks for {@code subject}, directly or through a stream import. */
    private boolean isOfServiceImport(String subject) {
        List<Import> imports = network.topology().imports();
        return imports.stream()
                .filter(each -> each.from().pattern().equals(subject))
                .anyMatch(each -> each.isService()
                        || imports.stream()
                                .anyMatch(
                                        next -> next.isService() && next.from().equals(each.to())));
    }

    private List<Listening> subscriptions() {
        return clients.stream().flatMap(client -> client.listening().stream()).toList();
    }

    // ---- messages ----

    /** While the network is whole, some messages are requests with a new inbox. */
    private void publish(boolean isCertain) {
        Subjects subjects = anySubjects(Import::from);
        SimulatedClient publisher = anyClientFor(subjects);
        String subject = subject(subjects.token());
        String inbox = isCertain && random.nextInt(3) == 0
                ? publisher.subscribe(PLAIN + ".inbox." + next(), null).subject()
                : null;
        Reach reach = new Reach(network.topology().siteOf(publisher.server()), publisher.account(), subject);
        publish(publisher, subject, inbox, reach, isCertain);
    }

    private void publish(
            SimulatedClient client, String subject, @Nullable String inbox, Reach reach, boolean isCertain) {
        String text = "m" + next();
        Publication published =
                new Publication(text + " on " + subject + " by " + client, reach, inbox, isCertain, subscriptions());
        publications.put(text, published);
        tell("publish " + published + (inbox == null ? "" : " with reply to " + inbox));
        client.publish(subject, inbox, text);
    }

    private void exchange() {
        for (int i = 0; i < MESSAGES_A_ROUND; i++) {
            publish(true);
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
            for (Arrival arrival : arrivalsAt(client)) {
                Publication published = publicationOf(arrival);
                Reach.Place place = published.add(arrival);
                String reply = arrival.reply();
                Reach back = reply == null ? null : published.answerFrom(place);
                if (reply != null && back != null) {
                    publish(client, reply, null, back, true);
                }
            }
        }
    }

    /** The model does not know the subjects that servers make up for the responses of a service, which a wildcard overhears. */
    private static List<Arrival> arrivalsAt(SimulatedClient client) {
        return client.takeArrivals().stream()
                .filter(arrival -> !arrival.subject().startsWith("_R_."))
                .toList();
    }

    private Publication publicationOf(Arrival arrival) {
        return Objects.requireNonNull(publications.get(arrival.text()), () -> "Nobody has published " + arrival);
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
