package dev.natsbroker.app.upgrade.released;

/**
 * How a test has ended.
 *
 * @param test {@code package.Class#method}, or the class alone if that has failed outside of its tests
 * @param detail the failure, or what no longer links; otherwise empty
 */
record Outcome(String test, Kind kind, String detail) {
    private static final int CAUSES_MAX = 50;

    enum Kind {
        PASSED,
        FAILED,
        /** It uses an internal class or member that is gone, so it says nothing about today's code. */
        UNLINKED,
        SKIPPED
    }

    static Outcome of(String test, Throwable failure) {
        return Linkage.brokenLinkOf(failure)
                .map(link -> new Outcome(test, Kind.UNLINKED, link))
                .orElseGet(() -> new Outcome(test, Kind.FAILED, describe(failure)));
    }

    /** Spring wraps what has failed a start. */
    private static String describe(Throwable failure) {
        Throwable root = failure;
        for (int depth = 0; root.getCause() != null && depth < CAUSES_MAX; depth++) {
            root = root.getCause();
        }
        return (failure instanceof AssertionError ? failure : root).toString();
    }
}
