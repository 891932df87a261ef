package dev.natsbroker.app.migrate;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import tools.jackson.databind.JsonNode;

/** One run over the streams of an account. A stream that fails does not stop the others. Not thread-safe. */
final class AccountMigration {

    private final MigrateOptions options;
    private final PrintStream out;
    private final Lock switching;
    private final UnclaimedConsumers unclaimed;
    private final Map<String, StreamMigration> streams = new TreeMap<>();

    /** The selected streams that have not failed, and whose switch has not begun. */
    private final Map<String, StreamStatus> waiting = new TreeMap<>();

    private final List<String> left = new ArrayList<>();

    /** @param switching is held while a stream is in service on neither side */
    AccountMigration(ApiClient old, ApiClient destination, MigrateOptions options, PrintStream out, Lock switching) {
        this.options = options;
        this.out = out;
        this.switching = switching;
        this.unclaimed = new UnclaimedConsumers(old, destination);
        for (JsonNode each : old.list("STREAM.NAMES", "streams")) {
            String name = each.asString();
            streams.put(name, new StreamMigration(old, destination, name, options, text -> report(name, text)));
        }
    }

    /** Returns whether nothing is left to do. */
    boolean run() {
        Set<String> selected = options.streams().isEmpty() ? streams.keySet() : options.streams();
        selected.forEach(name -> attempt(name, () -> inspect(name)));
        waitingIn(StreamStatus.Phase.FROZEN).forEach(this::move); // their publishers are waiting
        // All are copied before the first is switched, so that the switches follow each other closely.
        waitingIn(StreamStatus.Phase.COPYING).forEach(name -> attempt(name, () -> copy(name)));
        if (options.mode() == MigrateOptions.Mode.MOVE) {
            waitingIn(StreamStatus.Phase.COPYING).forEach(this::move);
            selected.stream()
                    .filter(name -> !left.contains(name))
                    .toList()
                    .forEach(name -> attempt(name, () -> deleteUnclaimed(name)));
        }
        out.println((selected.size() - left.size()) + " of " + selected.size() + " streams "
                + (options.mode() == MigrateOptions.Mode.COPY ? "copied" : "moved")
                + (left.isEmpty() ? "" : "; left: " + String.join(", ", left)));
        return left.isEmpty();
    }

    private void inspect(String name) {
        StreamStatus status = stream(name).status();
        boolean proceeds = switch (status.phase()) {
            case COPYING -> options.mode() != MigrateOptions.Mode.STATUS;
            case FROZEN -> options.mode() == MigrateOptions.Mode.MOVE;
            case MOVED, CONFLICT -> false;
        };
        if (proceeds) {
            waiting.put(name, status);
        } else if (status.phase() == StreamStatus.Phase.MOVED) {
            report(name, status.text());
        } else {
            leave(name, status.text());
        }
    }

    private void copy(String name) {
        report(name, "copied up to sequence " + stream(name).copy().info().last());
    }

    private void move(String name) {
        StreamStatus status = waiting.remove(name);
        if (status != null) {
            if (status.phase() == StreamStatus.Phase.FROZEN) {
                report(name, "FROZEN by an interrupted switch, until that is completed or undone");
            }
            attempt(name, () -> {
                originsOf(status).forEach(this::moveOrigin);
                stream(name)
                        .move(
                                switching,
                                status.settings().hasRetention("interest") ? unclaimed.missingAt(name) : List.of());
            });
        }
    }

    /** Origins go first: otherwise the old mirror or source would go on taking messages out of a work queue, and the new one would miss them. */
    private void moveOrigin(String name) {
        move(name);
        if (stream(name).status().phase() != StreamStatus.Phase.MOVED) {
            throw new MigrationException("its origin " + name
                    + " must move first; if they source each other, remove one of the sources meanwhile");
        }
    }

    private void deleteUnclaimed(String name) {
        originsOf(stream(name).status()).forEach(origin -> unclaimed.delete(name, origin));
    }

    /** The streams of this account that it mirrors or sources. */
    private List<String> originsOf(StreamStatus status) {
        return status.settings().localOrigins().stream()
                .filter(streams::containsKey)
                .toList();
    }

    private List<String> waitingIn(StreamStatus.Phase phase) {
        return waiting.entrySet().stream()
                .filter(entry -> entry.getValue().phase() == phase)
                .map(Map.Entry::getKey)
                .toList();
    }

    private StreamMigration stream(String name) {
        StreamMigration stream = streams.get(name);
        if (stream == null) {
            throw new MigrationException("the old system has no such stream in this account");
        }
        return stream;
    }

    private void attempt(String name, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            leave(name, "failed: " + MigrationException.of(e).getMessage());
        }
    }

    private void leave(String name, String reason) {
        waiting.remove(name);
        left.add(name);
        report(name, reason);
    }

    private void report(String name, String text) {
        out.println(name + ": " + text);
    }
}
