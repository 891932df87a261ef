package dev.natsbroker.broker.conformance.differential;

/** Ends a scenario at the first thing that the two servers do differently. */
final class Difference extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String path;

    Difference(String path, String details) {
        super(details);
        this.path = path;
    }

    /** Whether both are about the same value. */
    boolean isLike(Difference other) {
        return path.equals(other.path);
    }
}
