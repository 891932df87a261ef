package dev.natsbroker.broker.replication;

/** Thrown when the requested blocks have been discarded by log compaction. */
public final class CompactedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final long index;

    /**
     * Creates the exception.
     *
     * @param index the log can be read after this index
     */
    public CompactedException(long index) {
        super("The log has compacted its blocks up to index " + index);
        this.index = index;
    }

    /** The log can be read after this index. */
    public long index() {
        return index;
    }
}
