package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.Roster;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What decisions of the meta leader are made of. Used on the control lane.
 *
 * @param catalog what was decided so far
 * @param group commits decisions
 * @param roster who is online
 * @param clock the broker's clock
 * @param uniqueTag the prefix of the tag that the servers of a stream must not share, or null
 */
public record MetaContext(
        Catalog catalog,
        MetaGroup group,
        Roster roster,
        BrokerClock clock,
        @Nullable String uniqueTag) {

    Placer placer(String account, StreamConfig config, Wish wish) {
        return new Placer(catalog, roster, uniqueTag, account, config, wish);
    }

    /** Finds another site for a stream, with as many of its servers as may stay, its leader first. */
    Placer placer(StreamRecord stream, StreamConfig config, Set<String> avoid) {
        String leader = stream.site().leaderIn(roster);
        List<String> keep = stream.site().servers().stream()
                .sorted(Comparator.comparing(server -> !server.equals(leader)))
                .toList();
        Set<String> avoided = new HashSet<>(avoid);
        avoided.addAll(stream.evacuated());
        return placer(stream.account(), config, new Wish(catalog.clusterOf(stream.site()), keep, avoided));
    }

    /** The stream on its way to what {@code placer} finds, instead of where it was going. */
    StreamRecord moving(StreamRecord stream, Placer placer, CatalogChange change) {
        Move before = stream.move();
        return stream.moving(
                new Move(placer.place(change), 0, clock.now(), before == null ? stream.config() : before.origin()));
    }
}
