package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.cluster.SimulatedClient.Arrival;
import dev.natsbroker.broker.cluster.SimulatedClient.Listening;
import java.util.ArrayList;
import java.util.List;

/**
 * The naive model: a message, and who would get it if all clients were connected to one server.
 *
 * @param isCertain whether the network was whole when it was published; if not, it may be lost, or reach who has subscribed since
 */
record Publication(
        String text,
        SimulatedClient publisher,
        String subject,
        boolean isCertain,
        List<Listening> receivers,
        List<Listening> arrived) {

    static Publication among(
            List<SimulatedClient> clients, String text, SimulatedClient publisher, String subject, boolean isCertain) {
        Publication made = new Publication(text, publisher, subject, isCertain, new ArrayList<>(), new ArrayList<>());
        clients.stream()
                .flatMap(each -> each.listening().stream())
                .filter(made::isFor)
                .forEach(made.receivers::add);
        return made;
    }

    private boolean isFor(Listening listening) {
        return listening.client().account().equals(publisher.account())
                && subject.matches(listening
                        .subject()
                        .replace(".", "\\.")
                        .replace("*", "[^.]+")
                        .replace(">", ".+"));
    }

    /** Notes an arrival, with the checks that hold however broken the network is. */
    void add(Arrival arrival) {
        arrived.add(arrival.listening());
        assertThat(arrival.subject()).as("subject of %s", this).isEqualTo(subject);
        assertThat(isCertain ? receivers.contains(arrival.listening()) : isFor(arrival.listening()))
                .as("whether %s may receive %s", arrival.listening(), this)
                .isTrue();
        assertThat(arrived).as("receivers of %s", this).doesNotHaveDuplicates();
        assertThat(queuesOf(arrived)).as("queue groups that got %s", this).doesNotHaveDuplicates();
    }

    /** The plain subscriptions and the queue groups that still have to get it. */
    List<Listening> missing() {
        return receivers.stream()
                .filter(each -> isCertain
                        && !arrived.contains(each)
                        && !queuesOf(arrived).contains(each.queue()))
                .toList();
    }

    private static List<String> queuesOf(List<Listening> listening) {
        return listening.stream()
                .filter(each -> each.queue() != null)
                .map(each -> String.valueOf(each.queue()))
                .toList();
    }

    @Override
    public String toString() {
        return text + " on " + subject + " by " + publisher;
    }
}
