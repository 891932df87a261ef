package dev.natsbroker.app.doctor;

import dev.natsbroker.broker.text.UrlSecrets;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Merges the findings of several servers, and adds those about servers that have not reported. Used by one thread. */
final class Report {
    static final int UNCHECKED = 3;

    private static final int WARNING = 1;
    private static final int PROBLEM = 2;
    private static final List<String> SEVERITIES = List.of("problem", "warning", "unchecked");

    /** Clients choose their names, which must not steer a terminal. */
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}]");

    private record Entry(String severity, String title, String account, String since, String cause, String remedy) {
        /** A severity of a later version counts as a problem. */
        int rank() {
            return Math.max(0, SEVERITIES.indexOf(severity));
        }
    }

    private final Map<String, Entry> entries = new LinkedHashMap<>();
    /** The lines of the silenced findings, by id. */
    private final Map<String, List<String>> silenced = new LinkedHashMap<>();

    /** Each server names the partitions that it leads, under one id. */
    private final Map<String, SortedSet<Integer>> partitions = new HashMap<>();

    private final SortedSet<String> reported = new TreeSet<>();
    private final SortedSet<String> expected = new TreeSet<>();
    private String time = "";

    /** Adds one server's {@code /findingsz}. */
    void add(JsonNode page) {
        String server = page.path("server_name").asString("");
        reported.add(server);
        time = page.path("now").asString("");
        page.path("peers").forEach(peer -> expect(peer.asString("")));
        for (JsonNode finding : page.path("findings")) {
            entries.merge(
                    finding.path("id").asString(""),
                    entryOf(finding),
                    (first, other) -> other.rank() < first.rank() ? other : first);
            finding.path("partitions")
                    .forEach(number -> partitions
                            .computeIfAbsent(finding.path("id").asString(""), id -> new TreeSet<>())
                            .add(number.asInt(0)));
        }
        page.path("silenced")
                .forEach(finding -> silenced.put(finding.path("id").asString(""), linesOfSilenced(finding)));
        int omitted = page.path("total").asInt(0) - page.path("findings").size();
        if (omitted > 0) {
            unchecked(
                    omitted + " more findings of " + server,
                    "The server has more findings than fit into one response.",
                    "Fix the findings that are shown, and run this command again.");
        }
    }

    private static List<String> linesOfSilenced(JsonNode finding) {
        Entry entry = entryOf(finding);
        return List.of(
                "",
                "SILENCED  " + entry.title,
                "  Account: " + entry.account,
                "  Reason:  " + finding.path("reason").asString(""));
    }

    private static Entry entryOf(JsonNode finding) {
        Function<String, String> field = name -> finding.path(name).asString("");
        return new Entry(
                field.apply("severity"),
                field.apply("title"),
                field.apply("account_name"),
                field.apply("since"),
                field.apply("cause"),
                field.apply("remedy"));
    }

    /** Notes that a server exists. */
    void expect(String server) {
        expected.add(server);
    }

    boolean isComplete() {
        return !reported.isEmpty() && reported.containsAll(expected);
    }

    /** Makes a finding of each server that exists and has not reported. */
    void explainSilence(String cause, String remedy) {
        expected.stream()
                .filter(server -> !reported.contains(server))
                .forEach(server -> unchecked("server " + server, cause, remedy));
        if (reported.isEmpty() && entries.isEmpty()) {
            unchecked("any server", cause, remedy);
        }
    }

    void unchecked(String what, String cause, String remedy) {
        entries.put(what, new Entry("unchecked", "Not checked: " + what, "", "", cause, remedy));
    }

    /** What was not checked may hide a problem, so it outweighs a warning. */
    int exitStatus() {
        if (count("problem") > 0) {
            return PROBLEM;
        }
        if (count("unchecked") > 0) {
            return UNCHECKED;
        }
        return entries.isEmpty() ? 0 : WARNING;
    }

    private long count(String severity) {
        return entries.values().stream()
                .filter(entry -> entry.rank() == SEVERITIES.indexOf(severity))
                .count();
    }

    void print(PrintStream out) {
        List<String> lines = new ArrayList<>();
        lines.add(
                reported.isEmpty()
                        ? "No server has reported."
                        : "Findings of " + String.join(", ", reported) + " at " + time);
        entries.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.comparingInt(Entry::rank)))
                .forEach(each ->
                        describe(each.getValue(), partitions.getOrDefault(each.getKey(), new TreeSet<>()), lines));
        silenced.values().forEach(lines::addAll);
        lines.add("");
        lines.add(
                entries.isEmpty()
                        ? "All is well."
                        : "Problems: " + count("problem") + ", warnings: " + count("warning") + ", not checked: "
                                + count("unchecked"));
        if (!silenced.isEmpty()) {
            lines.add("Silenced: " + silenced.size());
        }
        lines.forEach(line -> out.println(CONTROL.matcher(UrlSecrets.hide(line)).replaceAll("?")));
    }

    private static void describe(Entry entry, SortedSet<Integer> partitions, List<String> lines) {
        lines.add("");
        lines.add(entry.severity.toUpperCase(Locale.ROOT) + "  " + entry.title);
        if (!entry.account.isEmpty()) {
            lines.add("  Account: " + entry.account);
        }
        if (partitions.size() > 1) {
            lines.add("  Affects: partitions "
                    + partitions.stream().map(String::valueOf).collect(Collectors.joining(", ")));
        }
        if (!entry.since.isEmpty()) {
            lines.add("  Since:   " + entry.since);
        }
        lines.add("  Cause:   " + entry.cause);
        lines.add("  Remedy:  " + entry.remedy);
    }
}
