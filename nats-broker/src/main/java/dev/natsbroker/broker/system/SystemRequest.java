package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.monitoring.Query;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request for the server, copied out of its message. Immutable. */
public final class SystemRequest {
    /** The prefix of request subjects, except for {@link SubscriberQueries#OF_CLIENTS} and {@link #OLD_CLAIMS_UPDATE}. */
    static final String PREFIX = "$SYS.REQ.";

    /** The legacy subject, older than {@link #PREFIX}, on which account servers send account JWTs. */
    static final String OLD_CLAIMS_UPDATE = "$SYS.ACCOUNT.*.CLAIMS.UPDATE";

    private static final String OLD_PREFIX = "$SYS.";
    private static final byte[] ACCEPT_ENCODING = "Accept-Encoding:".getBytes(StandardCharsets.US_ASCII);

    /** Each kind has its own limit of waiting requests. */
    enum Kind {
        /** Reads the state of the server. */
        QUERY,
        /** Reads the JWT of one account; any stranger's login can make another server ask for that. */
        LOOKUP,
        /** Administers the server or its accounts. */
        COMMAND
    }

    private final Account account;
    private final String requester;
    private final String subject;
    private final String[] tokens;
    private final byte[] reply;
    private final byte[] body;
    private final @Nullable String acceptedEncoding;
    private final @Nullable MessageSender origin;

    /** @param prefix {@link #PREFIX}, or what takes its place */
    SystemRequest(Account account, String requester, Message message, String prefix) {
        byte[] bytes = message.buffer();
        this.subject = message.subjectText();
        this.account = account;
        this.requester = requester;
        this.tokens = tokensOf(subject, subject.startsWith(prefix) ? prefix : OLD_PREFIX);
        this.reply = Arrays.copyOfRange(bytes, message.replyOffset(), message.replyOffset() + message.replyLength());
        this.body = message.copyPayload();
        this.acceptedEncoding = message.headersLength() == 0 ? null : HeaderLines.value(message, ACCEPT_ENCODING);
        this.origin = message.origin();
    }

    private static String[] tokensOf(String subject, String prefix) {
        return subject.startsWith(prefix) ? subject.substring(prefix.length()).split("\\.", -1) : new String[0];
    }

    /** The account of the sender. */
    public Account account() {
        return account;
    }

    /** The name of the account whose waiting requests it counts among; for an imported request, that of the importer. */
    String requester() {
        return requester;
    }

    String subject() {
        return subject;
    }

    /** A token after {@code $SYS.REQ.}, or else after {@code $SYS.}, from 0; empty if there are fewer. */
    public String token(int index) {
        return index < tokens.length ? tokens[index] : "";
    }

    /** The reply subject; empty if there is none. */
    byte[] reply() {
        return reply;
    }

    byte[] body() {
        return body;
    }

    /**
     * The options with these names in its body, which are strings.
     *
     * @throws GoJsonException if the body is invalid
     */
    public Query options(String... names) {
        RequestOptions.Table table = new RequestOptions.Table();
        List.of(names).forEach(name -> table.text(name, name));
        return table.read(body).query();
    }

    Kind kind() {
        if (token(2).equals("CLAIMS")) {
            return token(3).equals("LOOKUP") ? Kind.LOOKUP : Kind.COMMAND;
        }
        return token(0).equals("CLAIMS") || ServerCommands.NAMES.contains(token(2)) ? Kind.COMMAND : Kind.QUERY;
    }

    /** Whether a monitoring page is requested, so that the response may be large. */
    boolean isForPage() {
        return PageService.named(token(2)) != null;
    }

    /** How the sender wants the response compressed. */
    Encoding encoding() {
        return Encoding.accepted(acceptedEncoding);
    }

    /** The sender; null if unknown. */
    @Nullable
    MessageSender origin() {
        return origin;
    }

    @Override
    public String toString() {
        return subject;
    }
}
