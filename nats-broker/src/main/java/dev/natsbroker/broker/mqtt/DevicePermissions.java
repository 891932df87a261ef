package dev.natsbroker.broker.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.connection.Login;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.mqtt.message.Sparkplug;
import dev.natsbroker.broker.mqtt.message.Topics;
import dev.natsbroker.broker.subject.Subjects;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The permissions of a device: those of its user, without the topics through which it could reach what they deny. Any thread, except where noted.
 *
 * <p>The APIs of the server, their events and the replies to other clients carry messages of any subject. A user who may not subscribe to everything
 * gets them only by an entry of its allow list that names them: neither a leading wildcard nor a missing list is enough. A filter
 * that names one inbox needs no such entry, because that is how a device gets its responses.
 */
final class DevicePermissions {

    private static final String INBOX = "_INBOX";
    private static final List<byte[]> APIS = prefixes("$JS.", "$BROKER.", "$SYS.");
    private static final byte[] INBOXES = (INBOX + '.').getBytes(UTF_8);
    private static final List<byte[]> REPLIES = prefixes(INBOX + '.', "_R_.", "_GR_.", "$JSC.", "$NRG.");

    /** Mosquitto's bridges publish their state there. */
    private static final byte[] BRIDGE_STATES = "$SYS.broker.".getBytes(UTF_8);

    private final Login login;

    DevicePermissions(Login login) {
        this.login = login;
    }

    /** The topic below which a client can receive responses. */
    static String inboxTopicOf(String clientId) {
        return INBOX + '/' + ShortHash.of(clientId);
    }

    /** Uses up a response permit if it needs one. Called on the event loop. */
    boolean mayPublish(Message message) {
        byte[] subject = message.subjectBuffer();
        int offset = message.subjectOffset();
        int length = message.subjectLength();
        return (subject[offset] != '$' || mayPublishReserved(subject, offset, length)) && login.mayPublish(message);
    }

    private boolean mayPublishReserved(byte[] subject, int offset, int length) {
        if (Topics.isInternal(subject, offset, length) || Sparkplug.birthOffset(subject, offset, length) >= 0) {
            return false;
        }
        Permissions granted = login.permissions();
        return granted == null
                || granted.maySubscribeToAll()
                || !isApi(subject, offset, length)
                || granted.namesForPublishing(subject, offset, length)
                || !granted.mayPublish(subject, offset, length); // then it takes a response permit
    }

    /** For the subject of a filter, or of a stored message: that may belong to a subscription from before a change of permissions. */
    boolean maySubscribe(byte[] subject, byte @Nullable [] queue) {
        return login.maySubscribe(subject, queue) && !withholds(subject, 0, subject.length, subject, queue);
    }

    /** For a message that matches a granted subscription. */
    boolean mayReceive(Message message, Subscription subscription) {
        return login.mayReceive(message, subscription)
                && !withholds(
                        message.shownBuffer(),
                        message.shownOffset(),
                        message.shownLength(),
                        subscription.subject(),
                        subscription.queue());
    }

    private boolean withholds(byte[] subject, int offset, int length, byte[] filter, byte @Nullable [] queue) {
        if (subject[offset] != '$' && subject[offset] != '_') {
            return false;
        }
        if (Topics.isInternal(subject, offset, length)) {
            return true;
        }
        Permissions granted = login.permissions();
        if (granted == null || granted.maySubscribeToAll()) {
            return false;
        }
        int birth = Sparkplug.birthOffset(subject, offset, length);
        if (birth >= 0) {
            // A filter is granted, and each certificate is checked when it is sent.
            return Subjects.isLiteral(subject, offset, length)
                    && !granted.maySubscribe(Arrays.copyOfRange(subject, birth, offset + length), queue);
        }
        return (isApi(subject, offset, length)
                        || (startsWithAny(REPLIES, subject, offset, length) && !namesInbox(filter)))
                && !granted.namesForSubscribing(subject, offset, length);
    }

    private static boolean isApi(byte[] subject, int offset, int length) {
        return startsWithAny(APIS, subject, offset, length)
                && !Topics.startsWith(BRIDGE_STATES, subject, offset, length);
    }

    /** A level of a topic that begins like a wildcard counts as one. */
    private static boolean namesInbox(byte[] filter) {
        return filter.length > INBOXES.length
                && Topics.startsWith(INBOXES, filter, 0, filter.length)
                && filter[INBOXES.length] != '*'
                && filter[INBOXES.length] != '>';
    }

    private static boolean startsWithAny(List<byte[]> prefixes, byte[] subject, int offset, int length) {
        for (int i = 0; i < prefixes.size(); i++) {
            if (Topics.startsWith(prefixes.get(i), subject, offset, length)) {
                return true;
            }
        }
        return false;
    }

    private static List<byte[]> prefixes(String... texts) {
        return Arrays.stream(texts).map(text -> text.getBytes(UTF_8)).toList();
    }
}
