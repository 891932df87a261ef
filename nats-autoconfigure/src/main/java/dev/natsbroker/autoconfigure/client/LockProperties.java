package dev.natsbroker.autoconfigure.client;

import java.time.Duration;
import org.apiguardian.api.API;

/**
 * Distributed locks on a key-value bucket.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class LockProperties {
    /** Name of the bucket for locks. */
    private String bucket = "locks";

    /** Time after which a lock expires unless it is renewed. Whole seconds, at least 3. */
    private Duration lease = Duration.ofSeconds(30);

    public String getBucket() {
        return bucket;
    }

    public void setBucket(String bucket) {
        this.bucket = bucket;
    }

    public Duration getLease() {
        return lease;
    }

    public void setLease(Duration lease) {
        this.lease = lease;
    }
}
