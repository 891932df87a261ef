package dev.natsbroker.autoconfigure.client;

import org.apiguardian.api.API;

/**
 * Web sessions on a key-value bucket.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class SessionStoreProperties {
    /** Whether to store web sessions in NATS, unless Spring Session has another store. */
    private boolean enabled = true;

    /** Name of the bucket for sessions. If set, applications that name the same bucket share them. */
    private String bucket = "sessions";

    private boolean isBucketChosen;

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
        this.isBucketChosen = true;
    }

    boolean isBucketChosen() {
        return isBucketChosen;
    }
}
