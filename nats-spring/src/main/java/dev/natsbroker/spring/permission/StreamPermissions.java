package dev.natsbroker.spring.permission;

import dev.natsbroker.spring.client.pull.PullRequests;
import dev.natsbroker.spring.permission.Permission.Need;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.JetStreamOptions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The subjects of what an application can do with one stream, partition or bucket.
 *
 * @param api the prefix of the JetStream API
 */
record StreamPermissions(PermissionList list, String api, String stream) {
    private static final String KEY_VALUE = "KV_";
    private static final String OBJECTS = "OBJ_";

    static String ofBucket(String bucket) {
        return KEY_VALUE + bucket;
    }

    boolean isBucket() {
        return stream.startsWith(KEY_VALUE) || stream.startsWith(OBJECTS);
    }

    void find(Need need) {
        list.publish(need, "find the stream", api + "STREAM.INFO." + stream);
    }

    /** @param need to look after a stream that exists */
    void provision(Provision provision, Need need) {
        find(provision == Provision.NONE ? Need.OPTIONAL : need);
        if (provision.mayCreate()) {
            list.publish(Need.ESSENTIAL, "create the stream", api + "STREAM.CREATE." + stream);
        }
        if (provision.mayUpdate()) {
            list.publish(need, "update the stream", api + "STREAM.UPDATE." + stream);
        } else if (provision.mayCreate()) {
            list.publish(Need.OPTIONAL, "add replicas when a server joins late", api + "STREAM.UPDATE." + stream);
        }
    }

    void findConsumer(Need need, String consumer) {
        list.publish(need, "find the consumer", api + "CONSUMER.INFO." + stream + "." + consumer);
    }

    /** jnats appends a single filter to the subject, and uses the older subject for several. The filters can be those of another release. */
    void createConsumer(Need need, String consumer) {
        String subject = api + "CONSUMER.CREATE." + stream + "." + consumer;
        list.publish(
                need,
                "set up the consumer",
                subject,
                subject + ".>",
                api + "CONSUMER.DURABLE.CREATE." + stream + "." + consumer);
    }

    void pull(String consumer) {
        list.publish(Need.ESSENTIAL, "fetch messages", PullRequests.subjectOf(api, stream, consumer));
    }

    /** The second form has the domain and the account. */
    void acknowledge(String consumer, @Nullable Duration ackWait) {
        String end = stream + "." + consumer + ".>";
        list.add(new Permission(
                false,
                List.of("$JS.ACK." + end, "$JS.ACK.*.*." + end),
                "acknowledge messages",
                Need.ESSENTIAL,
                ackWait == null ? Permission.USUAL_INTERVAL : Permission.USUAL_INTERVAL.plus(ackWait)));
    }

    void answerFlowControl() {
        list.publish(Need.ESSENTIAL, "answer flow control", "$JS.FC." + stream + ".>", "$JS.FC.*.*." + stream + ".>");
    }

    void reset(Need need, String purpose, String consumer) {
        list.publish(need, purpose, api + "CONSUMER.RESET." + stream + "." + consumer);
    }

    void getMessages(Need need, String purpose) {
        list.publish(need, purpose, api + "STREAM.MSG.GET." + stream, api + "DIRECT.GET." + stream);
    }

    void readInOrder() {
        createTemporaryConsumers();
        pull("*");
        removeTemporaryConsumers();
    }

    void watch() {
        createTemporaryConsumers();
        answerFlowControl();
    }

    /** They have random names, which jnats leaves out of the subject if there are several filters. */
    private void createTemporaryConsumers() {
        find(Need.ESSENTIAL);
        String subject = api + "CONSUMER.CREATE." + stream;
        list.publish(Need.ESSENTIAL, "create temporary consumers", subject, subject + ".>");
    }

    private void removeTemporaryConsumers() {
        list.publish(
                Need.NEEDED,
                "check and remove temporary consumers",
                api + "CONSUMER.INFO." + stream + ".*",
                api + "CONSUMER.DELETE." + stream + ".*");
    }

    void useBucket() {
        writeBucket();
        list.publish(
                Need.ESSENTIAL,
                "read the bucket",
                api + "STREAM.MSG.GET." + stream,
                api + "DIRECT.GET." + stream,
                api + "DIRECT.GET." + stream + ".>");
        watch();
        if (stream.startsWith(OBJECTS)) {
            pull("*"); // for downloads
        }
        removeTemporaryConsumers();
        list.publish(Need.NEEDED, "remove entries for good", api + "STREAM.PURGE." + stream);
    }

    void writeBucket() {
        String domain = api.equals(JetStreamOptions.defaultOptions().getPrefix()) ? "" : api;
        list.publish(
                Need.ESSENTIAL,
                "write to the bucket",
                stream.startsWith(OBJECTS)
                        ? "$O." + stream.substring(OBJECTS.length()) + ".>"
                        : domain + "$KV." + stream.substring(KEY_VALUE.length()) + ".>");
    }

    void redrive() {
        list.publish(
                Need.ESSENTIAL,
                "redrive, if your code does",
                "$BROKER." + api.replaceFirst("^\\$JS\\.", "") + "REDRIVE.*." + stream);
    }
}
