package dev.natsbroker.broker.cluster.leaf;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Server versions such as {@code 2.15.1}. */
final class Versions {
    private static final Pattern NUMBERS = Pattern.compile("v?(\\d{1,6})\\.(\\d{1,6})\\.(\\d{1,6}).*");

    private Versions() {}

    /** Compares two versions; an invalid version counts as the oldest. */
    static int compare(String one, String other) {
        Matcher a = NUMBERS.matcher(one);
        Matcher b = NUMBERS.matcher(other);
        if (!a.matches() || !b.matches()) {
            return Boolean.compare(a.matches(), b.matches());
        }
        for (int i = 1; i <= 3; i++) {
            int difference = Integer.compare(Integer.parseInt(a.group(i)), Integer.parseInt(b.group(i)));
            if (difference != 0) {
                return difference;
            }
        }
        return 0;
    }
}
