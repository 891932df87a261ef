package dev.natsbroker.broker.jetstream.store;

/**
 * A view of a message to be stored. Reused; owned by the lane, which sets the fields before each append. Subject, headers and payload may be
 * in different arrays, because a transform or a rewritten header replaces one of them.
 */
public final class NewMessage {
    /** The sequence to assign: one more than the store's last. */
    public long sequence;
    /** The timestamp, in nanoseconds since the epoch. */
    public long timeNanos;

    /** The array with the subject. */
    public byte[] subject = new byte[0];
    /** Where the subject starts. */
    public int subjectOffset;
    /** The length of the subject. */
    public int subjectLength;

    /** The array with the header block. */
    public byte[] headers = new byte[0];
    /** Where the header block starts. */
    public int headersOffset;
    /** The length of the header block, 0 for none. */
    public int headersLength;

    /** The array with the payload. */
    public byte[] payload = new byte[0];
    /** Where the payload starts. */
    public int payloadOffset;
    /** The length of the payload. */
    public int payloadLength;

    /** Points at the subject. */
    public void subject(byte[] bytes, int offset, int length) {
        if (this.subject != bytes) { // it rarely changes, and storing a reference incurs a GC write barrier
            this.subject = bytes;
        }
        this.subjectOffset = offset;
        this.subjectLength = length;
    }

    /** Points at the header block. */
    public void headers(byte[] bytes, int offset, int length) {
        if (this.headers != bytes) {
            this.headers = bytes;
        }
        this.headersOffset = offset;
        this.headersLength = length;
    }

    /** Points at the payload. */
    public void payload(byte[] bytes, int offset, int length) {
        if (this.payload != bytes) {
            this.payload = bytes;
        }
        this.payloadOffset = offset;
        this.payloadLength = length;
    }
}
