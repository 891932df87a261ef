package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.cluster.Import.Subjects;
import dev.natsbroker.broker.cluster.SimulatedClient.Arrival;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A site of three leaf nodes, whose account A is connected to a hub of two servers and imports a service of its account L. */
class LeafClusterTest {
    private static final List<String> JOBS =
            IntStream.range(0, 20).mapToObj(i -> "job" + i).toList();

    @AutoClose
    private final SimulatedNetwork network =
            SimulatedNetwork.planned(1, wires -> Topology.of(wires, LeafClusterTest::plan));

    private final List<SimulatedServer> hub = network.servers().subList(0, 2);
    private final List<SimulatedServer> site = network.servers().subList(2, 5);

    private static void plan(Topology topology) {
        List<SimulatedServer> hub = topology.addServers("hub", 2);
        topology.addHub(List.of(hub), size -> 1);
        topology.addLeaf(topology.addServers("site", 3), hub, List.of("A"))
                .add(new Import(true, new Subjects("A", "charge"), new Subjects("L", "charge")));
    }

    @Test
    void shouldImportARequestOfTheHubOnceForSubscribersAndGroups() {
        network.heal();
        SimulatedClient audit = network.connect("audit", site.get(0), "L");
        audit.subscribe("charge.card", null);
        List<SimulatedClient> workers =
                site.stream().map(each -> network.connect("worker", each, "L")).toList();
        workers.forEach(each -> each.subscribe("charge.*", "workers"));

        publishJobs(hub.get(0), "charge.card");

        assertGetJobsOnce(List.of(audit));
        assertGetJobsOnce(workers);
    }

    @Test
    void shouldImportItOnceIfAllServersGetItForTheirOwnSubscribers() {
        network.heal();
        SimulatedClient service = serviceAt(site.get(0));
        List<SimulatedClient> listeners = site.stream()
                .map(each -> network.connect("listener", each, "A"))
                .toList();
        listeners.forEach(each -> each.subscribe(">", null));

        publishJobs(hub.get(0), "charge.card");

        assertGetJobsOnce(List.of(service));
        listeners.forEach(each -> assertGetJobsOnce(List.of(each)));
    }

    @Test
    void shouldImportItOnceIfAMappingLeadsToTheImport() {
        configure(site, conf -> conf.replace("A { users", "A { mappings: { \"pay.>\": \"charge.>\" }, users"));
        network.heal();
        SimulatedClient service = serviceAt(site.get(0));

        publishJobs(hub.get(0), "pay.card");

        assertGetJobsOnce(List.of(service));
    }

    @Test
    void shouldServeAGroupOnceWithAMessageThatItMaps() {
        configure(site, conf -> conf.replace("A { users", "A { mappings: { old: new }, users"));
        network.heal();
        SimulatedClient audit = network.connect("audit", site.get(0), "A");
        audit.subscribe("new", null);
        List<SimulatedClient> workers = site.subList(0, 2).stream()
                .map(each -> network.connect("worker", each, "A"))
                .toList();
        workers.forEach(each -> each.subscribe("new", "workers"));

        publishJobs(hub.get(0), "old");

        assertGetJobsOnce(List.of(audit));
        assertGetJobsOnce(workers);
    }

    @Test
    @Tag("full")
    void shouldAnswerFromAServerThatHasNoConnectionToTheHub() {
        network.heal();
        site.get(0).stop();
        site.get(0).configure(site.get(0).conf().replaceAll("leafnodes .*", ""));
        site.get(0).start();
        SimulatedClient service = serviceAt(site.get(0));
        SimulatedClient requester = network.connect("requester", hub.get(0), "A");
        requester.subscribe("inbox", null);
        network.await(
                "the routes",
                () -> site.stream().skip(1).allMatch(each -> each.subjects("L").contains("charge.card")));
        network.awaitQuiet(); // the routes of the restarted server may still replace each other

        requester.publish("charge.card", "inbox", "question");
        network.awaitQuiet();
        service.takeArrivals().forEach(each -> service.publish(Objects.requireNonNull(each.reply()), null, "answer"));
        network.awaitQuiet();

        assertThat(requester.takeArrivals()).extracting(Arrival::text).containsExactly("answer");
    }

    @Test
    void shouldBeOneClusterToTheHubOnceItsServersHaveAgreedOnAName() {
        configure(site, conf -> conf.replace("name: site, ", ""));
        site.forEach(one -> site.stream().filter(other -> other != one).forEach(other -> network.separate(one, other)));
        network.servers().forEach(SimulatedServer::start);
        network.await(
                "the hub",
                () -> site.stream()
                        .allMatch(each -> each.others().leafNodes(false).size() == 1));
        network.heal();
        SimulatedClient listener = network.connect("listener", site.get(1), "A");
        listener.subscribe("news", null);
        SimulatedClient service = serviceAt(site.get(0));

        publishJobs(site.get(0), "news");
        publishJobs(hub.get(0), "charge.card");

        assertGetJobsOnce(List.of(listener));
        assertGetJobsOnce(List.of(service));
    }

    @ParameterizedTest
    @ValueSource(strings = {"charge.card", "pay.card"})
    void shouldImportItOnceInEachOfTwoSitesOfOneNameAndOnceWhenTheyJoin(String subject) {
        configure(site, conf -> conf.replace("A { users", "A { mappings: { \"pay.>\": \"charge.>\" }, users"));
        site.subList(1, 3).forEach(other -> network.separate(site.get(0), other));
        network.servers().forEach(SimulatedServer::start);
        SimulatedClient north = serviceAt(site.get(0));
        SimulatedClient south = serviceAt(site.get(1));
        network.await(
                "the hub and the routes",
                () -> site.get(2).subjects("L").contains("charge.card")
                        && !hub.get(0).others().routes(false).isEmpty()
                        && site.stream()
                                .allMatch(each -> each.others().leafNodes(false).size() == 1));
        network.pass(Duration.ofSeconds(5));

        publishJobs(hub.get(0), subject);
        assertGetJobsOnce(List.of(north));
        assertGetJobsOnce(List.of(south));

        network.heal();
        publishJobs(hub.get(0), subject);
        assertGetJobsOnce(List.of(north));
        assertGetJobsOnce(List.of(south));
    }

    @Test
    void shouldLeaveItToTheOthersUntilARestartedServerHasARoute() {
        network.heal();
        SimulatedServer restarted = site.get(2);
        restarted.stop();
        site.subList(0, 2).forEach(other -> network.separate(restarted, other));
        restarted.start();
        network.await("the hub", () -> restarted.others().leafNodes(false).size() == 1);
        List<SimulatedClient> services = List.of(serviceAt(site.get(0)), serviceAt(restarted));

        publishJobs(hub.get(0), "charge.card");

        assertGetJobsOnce(services);
    }

    private SimulatedClient serviceAt(SimulatedServer server) {
        SimulatedClient service = network.connect("service", server, "L");
        service.subscribe("charge.card", null);
        return service;
    }

    private static void configure(List<SimulatedServer> servers, UnaryOperator<String> change) {
        servers.forEach(each -> each.configure(change.apply(each.conf())));
    }

    private void publishJobs(SimulatedServer server, String subject) {
        SimulatedClient publisher = network.connect("publisher", server, "A");
        network.awaitQuiet();
        JOBS.forEach(job -> publisher.publish(subject, null, job));
        network.awaitQuiet();
    }

    private static void assertGetJobsOnce(List<SimulatedClient> together) {
        assertThat(together.stream().flatMap(each -> each.takeArrivals().stream()))
                .extracting(Arrival::text)
                .containsExactlyInAnyOrderElementsOf(JOBS);
    }
}
