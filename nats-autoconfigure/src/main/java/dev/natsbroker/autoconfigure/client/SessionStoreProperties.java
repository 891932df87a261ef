package dev.natsbroker.autoconfigure.client;

/**
 * Web sessions on a key-value bucket.
 *
 * @since 0.2.0
 */
public class SessionStoreProperties {
    /** Whether to store web sessions in NATS, unless Spring Session has another store. */
    private boolean enabled = true;

    /** Name of the bucket for sessions. */
    private String bucket = "sessions";

    public boolean isEnabled() {
        return enabled;
    }

    public void setEnabled(boolean enabled) {
        this.enabled = enabled;
    }

    public String getBucket() {
        return bucket;
    }

    public void setBucket(String bucket) {
        this.bucket = bucket;
    }
}
