package dev.natsbroker.app.migrate;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * The consumers that hold the messages of a moved stream for its mirrors and sources, until those have moved too. A mirror or source claims its
 * old consumer only if account and domain are the same; the others would hold messages for ever.
 *
 * @param old the old system
 * @param destination the new system
 */
record UnclaimedConsumers(ApiClient old, ApiClient destination) {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** Those that an interest stream lacks, because older servers have only temporary consumers for mirrors and sources. */
    List<ConsumerDetails> missingAt(String origin) {
        String domain = oldDomain();
        List<ConsumerDetails> existing = new OldConsumers(old, origin).list();
        return old.list("STREAM.LIST", "streams").stream()
                .map(info -> new StreamSettings(new StreamDetails(info).config()))
                .filter(stream -> stream.localOrigins().contains(origin))
                .map(StreamSettings::name)
                .filter(stream -> existing.stream().noneMatch(consumer -> consumer.isOwnedBy(stream, domain)))
                .map(stream -> ConsumerDetails.holdingFor(stream, domain))
                .toList();
    }

    /** Deletes those that a moved stream has at a moved origin, once it is connected there. */
    void delete(String stream, String origin) {
        if (find(stream, origin).isEmpty()) {
            return;
        }
        if (!Polling.until(LIMIT, () -> isConnected(stream, origin))) {
            throw new MigrationException(
                    "it was moved, but has not connected to " + origin + "; see its info, and repeat the command");
        }
        find(stream, origin)
                .forEach(name -> destination.call("CONSUMER.DELETE." + origin + '.' + name, ApiClient.object()));
    }

    private List<String> find(String stream, String origin) {
        String domain = oldDomain();
        return destination.list("CONSUMER.LIST." + origin, "consumers").stream()
                .map(info -> new ConsumerDetails(info, null))
                .filter(consumer -> consumer.isUnclaimed() && consumer.isOwnedBy(stream, domain))
                .map(ConsumerDetails::name)
                .toList();
    }

    private String oldDomain() {
        return old.call("INFO", ApiClient.object()).path("domain").asString("");
    }

    private boolean isConnected(String stream, String origin) {
        JsonNode info = destination.info(stream, false).json();
        Collection<JsonNode> links = info.has("mirror")
                ? List.of(info.path("mirror"))
                : info.path("sources").values();
        return links.stream()
                .filter(link -> link.path("name").asString().equals(origin))
                .allMatch(link -> link.path("active").asLong(-1) >= 0 && !link.has("error"));
    }
}
