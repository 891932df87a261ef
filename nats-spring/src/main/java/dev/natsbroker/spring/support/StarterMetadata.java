package dev.natsbroker.spring.support;

import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * The keys that the starter stores in the metadata of streams and consumers, with their formats. Releases of the starter talk to each other through
 * them, and the server and its console read those of partitions. So a name or a format never changes; another meaning needs another key.
 *
 * <p>Numbers are decimal. A list has one space between its items.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public enum StarterMetadata {
    /** On a consumer: a stream sequence, and then the subjects that releases have asked for, as in {@code 17 orders.new orders.paid}. */
    SUBJECTS("spring.subjects"),

    /** On a consumer: the subjects that an overwrite has dropped, in the format of {@link #SUBJECTS}. A sequence of 18 nines is not known yet. */
    DROPPED_SUBJECTS("spring.dropped_subjects"),

    /**
     * On a consumer: a line for each method of its listener classes. That is a subject, and then the type if one chooses the method, as in {@code
     * orders.* created}. A method for a class has {@code >} and the simple name of that, and a default method only {@code >}.
     */
    METHODS("spring.methods"),

    /** On a consumer: a line for each subject or method whose release is asked whether it runs, after a number, as in {@code 17 orders.paid}. */
    ROLL_CALL("spring.roll_call"),

    /** On a consumer: its proper {@code max_deliver}, while that is -1 for waiting messages. */
    MAX_DELIVER("spring.max_deliver"),

    /** On a consumer: its proper {@code max_ack_pending}, while that is 100000 for waiting messages. */
    MAX_ACK_PENDING("spring.max_ack_pending"),

    /** On a consumer: {@code true} if its {@code max_ack_pending} of 1 is meant to order all messages, and not those of each key. */
    ONE_AT_A_TIME("spring.one_at_a_time"),

    /** On a consumer: {@code position} if its results have always had message ids by position. */
    RESULT_IDS("spring.result_ids"),

    /** On a stream: {@code true} while it has one replica only because its cluster had too few servers. */
    MISSING_REPLICAS("spring.missing_replicas"),

    /** On a partition: the name of the whole stream. */
    PARTITION_OF("partition.of"),

    /** On a partition: its number, from 0. */
    PARTITION_NUMBER("partition.number"),

    /** On a partition: how many there are. */
    PARTITION_COUNT("partition.count"),

    /** On a partition: the variable of the subjects that is the key; absent if the message key is. */
    PARTITION_BY("partition.by"),

    /** On a partition: the list of the declared subjects, with their variables. */
    PARTITION_SUBJECTS("partition.subjects"),

    /** On an added partition {@code prepared} and then {@code open}; {@code retired} on the stream that had none. Absent means open. */
    PARTITION_STATE("partition.state"),

    /** On an added partition: the sequence up to which its parent may have messages with its keys. */
    PARTITION_AFTER("partition.after"),

    /** On a partition: the ascending list of the earlier counts, with 0 for the stream without partitions. */
    PARTITION_FORMER_COUNTS("partition.former_counts"),

    /** On a partition: when the parents have forgotten the message ids from before the last change, in seconds since 1970. */
    PARTITION_FORMER_IDS_EXPIRE("partition.former_ids_expire");

    private final String key;

    StarterMetadata(String key) {
        this.key = key;
    }

    public String key() {
        return key;
    }

    /** Null if the metadata lacks it. */
    public @Nullable String in(Map<String, String> metadata) {
        return metadata.get(key);
    }

    public String in(Map<String, String> metadata, String otherwise) {
        return metadata.getOrDefault(key, otherwise);
    }

    public boolean isIn(Map<String, String> metadata) {
        return metadata.containsKey(key);
    }
}
