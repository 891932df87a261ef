package dev.natsbroker.broker.replication;

/** A replica does not have the blocks that were asked for any more. */
public final class CompactedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final long index;

    /** @param index the log can be read after this index */
    public CompactedException(long index) {
        super("The log has forgotten its blocks up to index " + index);
        this.index = index;
    }

    /** The log can be read after this index. */
    public long index() {
        return index;
    }
}
