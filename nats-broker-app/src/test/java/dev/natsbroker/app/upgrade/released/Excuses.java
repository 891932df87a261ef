package dev.natsbroker.app.upgrade.released;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The tests of a release that may fail, as {@code excused-tests.txt} names them. */
record Excuses(Map<String, Excuse> byTest) {
    static final String ON_PURPOSE = "changed on purpose";

    private static final Pattern LINE = Pattern.compile("(?<versions>\\d+\\.\\d+\\.\\d+(?:,\\d+\\.\\d+\\.\\d+)*) +"
            + "(?<test>[\\w.$]+(?:#.+?)?) +"
            + "(?<kind>wrong result|internal detail|" + ON_PURPOSE + ")(?<timing>, by timing)?: +(?<reason>\\S.*?)"
            + "; fails with: +(?<failure>\\S.*)");

    /**
     * One line.
     *
     * @param isByTiming whether the test may pass too
     * @param failure text that the failure must contain
     */
    record Excuse(String kind, boolean isByTiming, String reason, String failure) {}

    static Excuses parse(String version, List<String> lines) {
        Map<String, Excuse> byTest = new HashMap<>();
        for (String line : lines) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            Matcher excuse = LINE.matcher(line);
            if (!excuse.matches()) {
                throw new IllegalArgumentException("\"" + line
                        + "\" is no excuse: write the version, package.Class#method, then \"wrong result: \","
                        + " \"internal detail: \" or \"changed on purpose: \" with the reason, and then"
                        + " \"; fails with: \" and a part of the failure");
            }
            if (List.of(excuse.group("versions").split(",", -1)).contains(version)) {
                byTest.put(
                        excuse.group("test"),
                        new Excuse(
                                excuse.group("kind"),
                                excuse.group("timing") != null,
                                excuse.group("reason"),
                                excuse.group("failure")));
            }
        }
        return new Excuses(Map.copyOf(byTest));
    }

    /** Whether this is the failure that the test's excuse expects. Verdicts print a failure on one line, and an excuse quotes that. */
    boolean cover(Outcome failed) {
        Excuse excuse = byTest.get(failed.test());
        return excuse != null && failed.detail().replaceAll("\\s+", " ").contains(excuse.failure());
    }

    boolean expectFailureOf(Outcome outcome) {
        Excuse excuse = byTest.get(outcome.test());
        return excuse != null && !excuse.isByTiming();
    }
}
