package dev.natsbroker.broker.jetstream.engine;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Two servers with their own disks and clocks, connected as JetStream domains are. */
final class TwoSites {
    /** The members of a mirror or source at {@link #copies} that lead to {@link #origins}. */
    static final String EXTERNAL = ",'external':{'api':'far.API'}";

    private static final Pattern DELIVER_SUBJECT = Pattern.compile("\"deliver_subject\":\"([^\"]+)");

    final CrashingServer origins;
    final CrashingServer copies;

    /** By the subject of the request, which differs between the links. */
    private final Map<String, String> deliverSubjects = new HashMap<>();

    TwoSites(long seed) throws IOException {
        origins = new CrashingServer(seed, false);
        copies = new CrashingServer(~seed, false);
        origins.export("$JSC.R.>");
        copies.export("far.API.>");
        copies.export("$JS.FC.>");
    }

    /** Lets both work, and exchange messages once. */
    void run(Duration time) {
        copies.run(time);
        for (EngineLife.Heard heard : copies.takeExported()) {
            deliverSubjectIn(heard)
                    .map(next -> deliverSubjects.put(heard.inbox(), next))
                    .ifPresent(origins::endExport);
            origins.forward(heard, heard.inbox().replace("far.API", "$JS.API"));
        }
        origins.run(time);
        for (EngineLife.Heard heard : origins.takeExported()) {
            copies.forward(heard, heard.inbox());
            deliverSubjectIn(heard).filter(deliverSubjects::containsValue).ifPresent(origins::export);
        }
    }

    private static Optional<String> deliverSubjectIn(EngineLife.Heard heard) {
        return DELIVER_SUBJECT
                .matcher(heard.payload())
                .results()
                .map(found -> found.group(1))
                .findFirst();
    }
}
