package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A member of a nats-server cluster without whose copies no plan is made.
 *
 * @param id the short hash of its name, which is all that nats-server stores
 * @param streams the labels of the streams that the catalog has placed on it
 */
public record AwaitedMember(String id, List<String> streams) {
    private static final int NUMBERS_TRIED = 100;
    private static final int STREAMS_SHOWN = 3;

    /** The member and its streams, for the operator. It is named if it differs from one of the {@code known} servers only by a number. */
    String describe(Collection<String> known) {
        String name = known.stream()
                .flatMap(AwaitedMember::similarNames)
                .filter(candidate -> ShortHash.of(candidate).equals(id))
                .findFirst()
                .map(found -> "'" + found + "', ")
                .orElse("");
        String shown = String.join(", ", streams.subList(0, Math.min(streams.size(), STREAMS_SHOWN)));
        String more = streams.size() > STREAMS_SHOWN ? " and " + (streams.size() - STREAMS_SHOWN) + " more" : "";
        return name + "peer id " + id + (streams.isEmpty() ? "" : ", with replicas of " + shown + more);
    }

    private static Stream<String> similarNames(String name) {
        return Stream.concat(
                Stream.of(name),
                IntStream.range(0, NUMBERS_TRIED)
                        .boxed()
                        .flatMap(number -> Stream.of("" + number, "0" + number))
                        .map(number -> name.replaceFirst("\\d+(?=\\D*$)", number)));
    }
}
