package dev.natsbroker.app.deployments;

import org.jspecify.annotations.Nullable;

/** An operation under a set of permissions. */
record Cell(Access access, Operation operation) {
    /** The case in compatibility.md that explains why this may fail here although it works elsewhere; null if there is none. */
    @Nullable
    String listedAs() {
        boolean isListed = switch (access) {
            case DENY_LOCAL_API ->
                !operation.isCore() && operation != Operation.STREAM_PUBLISH && operation != Operation.SOURCE_UP;
            case DENY_BUCKET_WRITES -> operation == Operation.BUCKET_PUT;
            case DENY_ACKS -> operation == Operation.ACK;
            default -> false;
        };
        return isListed
                ? "a denied subject under [another name](security.md#other-names-of-a-subject), or a leaf node's denied ack"
                : null;
    }
}
