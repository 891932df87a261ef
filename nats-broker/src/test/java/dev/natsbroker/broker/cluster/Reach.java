package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.cluster.SimulatedClient.Listening;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The naive model of routing: where a message gets if each {@link Site} is one server. */
final class Reach {
    /**
     * An account of a site that the message enters.
     *
     * @param services the places from which a service import took it on the way. Each time it became a new message to the queue groups
     */
    record Place(Site site, String account, String subject, List<Place> services) {
        private Place at(Site other) {
            return new Place(other, account, subject, services);
        }

        private Place through(Import imported) {
            List<Place> way = new ArrayList<>(services);
            if (imported.isService()) {
                way.add(this);
            }
            return new Place(site, imported.to().account(), imported.rename(subject), way);
        }

        boolean has(SimulatedClient client) {
            return account.equals(client.account()) && site.servers().contains(client.server());
        }

        boolean isHeardBy(Listening listening) {
            return has(listening.client())
                    && subject.matches(listening
                            .subject()
                            .replace(".", "\\.")
                            .replace("*", "[^.]+")
                            .replace(">", ".+"));
        }
    }

    private final List<Place> places = new ArrayList<>();

    Reach(Site site, String account, String subject) {
        enter(new Place(site, account, subject, List.of()), null);
    }

    /** @param from the neighbor that the message comes from */
    private void enter(Place place, @Nullable Site from) {
        spread(place, from);
        for (Import imported : place.site().imports()) {
            if (!imported.from().contain(place.account(), place.subject())) {
                continue;
            }
            if (imported.isService()) {
                enter(place.through(imported), null);
            } else {
                // No import of this site takes it further, and sharing between the accounts of a hub is left to the
                // hub.
                spread(place.through(imported), from == place.site().hub() ? from : null);
            }
        }
    }

    private void spread(Place place, @Nullable Site from) {
        places.add(place);
        Site site = place.site();
        Site hub = site.hub();
        if (hub != null && hub != from && site.linked().contains(place.account())) {
            enter(place.at(hub), site);
        }
        for (Site leaf : site.leaves()) {
            boolean isOrigin = from != null && from.clusterName().equals(leaf.clusterName());
            if (!isOrigin && leaf.linked().contains(place.account())) {
                enter(place.at(leaf), site);
            }
        }
    }

    List<Place> places() {
        return places;
    }

    boolean includes(SimulatedClient client) {
        return places.stream().anyMatch(place -> place.has(client));
    }

    /** Where {@code listening} gets the message under {@code subject}. */
    Optional<Place> placeOf(Listening listening, String subject) {
        return places.stream()
                .filter(place -> place.subject().equals(subject) && place.isHeardBy(listening))
                .findFirst();
    }
}
