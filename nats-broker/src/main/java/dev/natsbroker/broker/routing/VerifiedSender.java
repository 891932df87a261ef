package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.message.HeaderEdit;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.SenderHeader;
import dev.natsbroker.broker.message.VerifiedUser;
import java.util.List;

/** Names one authenticated connection in the messages that it publishes to its account's verified subjects. Immutable. */
public final class VerifiedSender {
    /** A dead letter repeats the sender of its original. No connection may claim that either. */
    private static final HeaderEdit REMOVAL =
            HeaderEdit.removing(SenderHeader.GUARD.andPrefixes("Nats-Dead-Letter-Sender"));

    private final Account account;
    private final HeaderEdit header;

    private record Sender(
            String acc,
            @OmitEmpty String user,
            @OmitEmpty List<String> tags,
            @OmitEmpty String kind) {}

    private VerifiedSender(Account account, VerifiedUser user, String kind) {
        String json = GoJson.compactText(new Sender(account.name(), user.name(), user.tags(), kind));
        this.account = account;
        this.header = REMOVAL.andAdding(SenderHeader.NAME, ascii(json));
    }

    /** A client. */
    public static VerifiedSender ofClient(Account account, VerifiedUser user) {
        return new VerifiedSender(account, user, "");
    }

    /** A leaf node, which stands for all its clients: this server has authenticated none of them. */
    public static VerifiedSender ofLeafNode(Account account, VerifiedUser user) {
        return new VerifiedSender(account, user, "Leafnode");
    }

    /** Some client libraries reject other characters in a header. */
    private static String ascii(String json) {
        StringBuilder escaped = new StringBuilder();
        json.chars().forEach(c -> escaped.append(c <= '~' ? Character.toString(c) : "\\u%04x".formatted(c)));
        return escaped.toString();
    }

    /**
     * Returns the message to route, which is valid until the next call with {@code router}. The publisher's own header is removed on other subjects
     * too, because a stream can move a message to a verified one.
     */
    public Message applyTo(Message message, Router router) {
        return account.verifiesSenderOf(message)
                ? header.copy(message, router.withSender())
                : REMOVAL.applyIfClaimed(message);
    }
}
