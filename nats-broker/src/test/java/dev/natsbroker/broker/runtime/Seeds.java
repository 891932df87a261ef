package dev.natsbroker.broker.runtime;

/**
 * The seed of a random test. It is the same in every build, so that a build fails only for what has changed. {@code -Dfuzz.seed=random}
 * takes a fresh one, and {@code -Dfuzz.seed=<number>} that of an earlier run.
 */
public final class Seeds {
    private static final long FIXED = 20_261_125;

    private Seeds() {}

    /** The seed to use; the test prints it, or names it when it fails. */
    public static long chosen() {
        String wanted = System.getProperty("fuzz.seed");
        if (wanted == null) {
            return FIXED;
        }
        try {
            return wanted.equals("random") ? System.nanoTime() : Long.parseLong(wanted);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("fuzz.seed is \"" + wanted + "\": use a whole number, or random", e);
        }
    }
}
