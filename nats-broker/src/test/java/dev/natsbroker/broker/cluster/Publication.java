package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.cluster.Reach.Place;
import dev.natsbroker.broker.cluster.SimulatedClient.Arrival;
import dev.natsbroker.broker.cluster.SimulatedClient.Listening;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A message of a {@link Simulation}: who has to get it, and who has got it. */
final class Publication {
    /** A copy of the message for one subscription. */
    private record Delivery(Listening listening, Place place) {
        /** Whether the other copy makes this one a duplicate: it is for the same subscription, or for the same queue group. */
        boolean isServedBy(Delivery other) {
            return equals(other)
                    || listening.queue() != null
                            && Objects.equals(listening.queue(), other.listening.queue())
                            && place.services().equals(other.place.services());
        }

        @Override
        public String toString() {
            return listening + " as " + place.subject();
        }
    }

    private final String description;
    private final Reach reach;
    private final @Nullable String inbox;
    private final boolean isCertain;
    private final List<Delivery> expected = new ArrayList<>();
    private final List<Delivery> arrived = new ArrayList<>();
    private final Set<Place> answered = new HashSet<>();

    /** @param isCertain whether the network is whole; if not, the message may be lost, or reach who subscribes later */
    Publication(
            String description, Reach reach, @Nullable String inbox, boolean isCertain, List<Listening> subscriptions) {
        this.description = description;
        this.reach = reach;
        this.inbox = inbox;
        this.isCertain = isCertain;
        for (Place place : reach.places()) {
            subscriptions.stream().filter(place::isHeardBy).forEach(each -> expected.add(new Delivery(each, place)));
        }
    }

    /** Notes an arrival, with the checks that hold however broken the network is. Returns where it was. */
    Place add(Arrival arrival) {
        Delivery delivery = reach.placeOf(arrival.listening(), arrival.subject())
                .map(place -> new Delivery(arrival.listening(), place))
                .filter(each -> !isCertain || expected.contains(each))
                .orElseThrow(() -> new AssertionError(this + " must not lead to " + arrival));
        assertThat(arrived.stream().filter(delivery::isServedBy))
                .as("who got %s before %s", this, delivery)
                .isEmpty();
        arrived.add(delivery);
        return delivery.place();
    }

    /** How far a reply from {@code place} gets. Null if the request has come through a service import that has its one response. */
    @Nullable
    Reach answerFrom(Place place) {
        Place start = place.services().isEmpty() ? place : place.services().get(0);
        boolean isExpected = place.services().isEmpty() || answered.add(start);
        return isExpected ? new Reach(start.site(), start.account(), Objects.requireNonNull(inbox)) : null;
    }

    /** The plain subscriptions and the members of queue groups that still have to get it. */
    List<String> missing() {
        return expected.stream()
                .filter(each -> isCertain && arrived.stream().noneMatch(each::isServedBy))
                .map(Delivery::toString)
                .toList();
    }

    @Override
    public String toString() {
        return description;
    }
}
