package dev.natsbroker.app.migrate;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stops the writes to an old stream, by giving it a subject that no client uses. Unlike a seal, that can be undone.
 *
 * @param old the old system
 * @param name of the stream
 * @param settings its settings in service
 */
record Freeze(ApiClient old, String name, StreamSettings settings) {

    private static final Pattern LAST_SEQUENCE = Pattern.compile("wrong last sequence: (\\d+)");
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration QUIET = Duration.ofMillis(200);

    /** Freezes the stream, and waits until it has stored what it had accepted before. */
    void begin() {
        if (!settings.acceptsWrites()) {
            return;
        }
        String subject = replaceSubjects();
        Matcher rejection = LAST_SEQUENCE.matcher(settings.is("no_ack") ? "" : probe(subject));
        BooleanSupplier isDrained =
                rejection.find() ? () -> last() >= Long.parseLong(rejection.group(1)) : this::isQuiet;
        if (!Polling.until(ApiClient.TIMEOUT, isDrained)) {
            throw new MigrationException("the old stream has not stored all accepted messages within "
                    + ApiClient.TIMEOUT.toSeconds() + " s");
        }
    }

    private String replaceSubjects() {
        try {
            return update(settings.frozenSubject());
        } catch (MigrationException e) {
            String republished = settings.republishedFrozenSubject();
            if (republished == null || e.isTransient()) {
                throw e;
            }
            return update(republished);
        }
    }

    private String update(String subject) {
        old.call("STREAM.UPDATE." + name, settings.frozenOn(subject));
        return subject;
    }

    /**
     * Publishes a message that the stream must reject. It queues behind the messages of clients, and the rejection names the sequence of their
     * last one, even if that is still being replicated.
     */
    private String probe(String subject) {
        Headers headers = new Headers().put("Nats-Expected-Last-Sequence", "999999999999999999");
        return ApiClient.retrying(() -> {
            Message response =
                    old.request(subject, headers, new byte[0], PROBE_TIMEOUT).join();
            if (response == null) {
                throw new MigrationException(
                        "the old stream does not respond on " + subject + " (check that the user may publish there)");
            }
            return new String(response.getData(), StandardCharsets.UTF_8);
        });
    }

    /** For streams that reject the probe for another reason, as counters do, or never respond. */
    private boolean isQuiet() {
        long before = last();
        Polling.sleep(QUIET);
        return last() == before;
    }

    private long last() {
        return old.info(name, false).last();
    }

    /** Puts the stream back into service. */
    void undo() {
        if (settings.acceptsWrites()) {
            old.call("STREAM.UPDATE." + name, settings.json());
        }
    }
}
