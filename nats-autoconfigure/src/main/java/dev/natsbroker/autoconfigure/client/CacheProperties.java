package dev.natsbroker.autoconfigure.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Caches on key-value buckets.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class CacheProperties {
    /** Whether to store caches in NATS. */
    private boolean enabled = false;

    /** Name of the bucket for caches. If set, applications that name the same bucket share them. */
    private String bucket = "cache";

    private boolean isBucketChosen;

    /** Time to live of an entry, in whole seconds. No expiry by default. */
    private @Nullable Duration timeToLive;

    /** Whether to cache null values. */
    private boolean cacheNulls = true;

    /** Names of the caches. By default, caches are created on demand. */
    private List<String> names = new ArrayList<>();

    /** Value types by cache name. These caches use JSON, and all others Java serialization. */
    private Map<String, String> valueTypes = new LinkedHashMap<>();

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

    public @Nullable Duration getTimeToLive() {
        return timeToLive;
    }

    public void setTimeToLive(@Nullable Duration timeToLive) {
        this.timeToLive = timeToLive;
    }

    public boolean isCacheNulls() {
        return cacheNulls;
    }

    public void setCacheNulls(boolean cacheNulls) {
        this.cacheNulls = cacheNulls;
    }

    public List<String> getNames() {
        return names;
    }

    public void setNames(List<String> names) {
        this.names = names;
    }

    public Map<String, String> getValueTypes() {
        return valueTypes;
    }

    public void setValueTypes(Map<String, String> valueTypes) {
        this.valueTypes = valueTypes;
    }
}
