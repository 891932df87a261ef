package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.events.Advisory;
import dev.natsbroker.broker.events.ClientInfo;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.rules.ApiLevel;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.UnknownFields;
import dev.natsbroker.broker.message.LeafOrigin;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.refusal.Refusal;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One request, copied out of its message. Owned by the control lane; its contents do not change. */
final class ApiRequest {
    static final String PREFIX = "$JS.API.";

    /** Prefix of the requests that nats-server does not have. It remains part of their names. */
    static final String OWN_PREFIX = "$BROKER.API.";
    /** Approximate memory of a request's objects, excluding its content. */
    private static final int OVERHEAD = 400;

    private static final String REQUEST_INFO = "Nats-Request-Info";
    private static final String REQUIRED_LEVEL = "Nats-Required-Api-Level";

    private final ApiAccount served;
    private final ApiAccount answers;
    private final String subject;
    private final String[] tokens;
    private final byte[] reply;
    private final byte[] headers;
    private final byte[] body;
    private final @Nullable MessageSender origin;
    private final CompletableFuture<Integer> answerBytes = new CompletableFuture<>();
    private @Nullable CompletableFuture<ClientInfo> client;

    ApiRequest(ApiAccount served, Message message) {
        byte[] bytes = message.buffer();
        int payload = message.bodyOffset() + message.headersLength();
        this.served = served;
        this.answers = served;
        this.subject = new String(bytes, message.subjectOffset(), message.subjectLength(), StandardCharsets.UTF_8);
        this.tokens = name().split("\\.", -1);
        this.reply = copy(bytes, message.replyOffset(), message.replyLength());
        this.headers = copy(bytes, message.bodyOffset(), message.headersLength());
        this.body = copy(bytes, payload, message.bodyLength() - message.headersLength());
        this.origin = message.origin();
    }

    /** A copy on behalf of {@code asking}, routed through the account in which it arrived. */
    private ApiRequest(ApiAccount asking, ApiRequest request) {
        this.served = asking;
        this.answers = request.served;
        this.subject = request.subject;
        this.tokens = request.tokens;
        this.reply = request.reply;
        this.headers = request.headers;
        this.body = request.body;
        this.origin = request.origin;
    }

    /** A copy on behalf of the account {@code asking}; the response takes the original request's path back. */
    ApiRequest askedBy(ApiAccount asking) {
        return new ApiRequest(asking, this);
    }

    /**
     * The account whose request came through the system account, because its client is connected to a server without JetStream; null for the
     * system account's own requests. In a chain of imports the last account counts. A header without an account yields the empty name, which
     * no account has.
     */
    @Nullable
    String requester() {
        String info = header(REQUEST_INFO);
        if (info == null) {
            return null;
        }
        Sender sender = GoJson.pick(info, Sender.class);
        return Objects.requireNonNullElse(sender.svc, sender.acc);
    }

    private record Sender(String acc, @Nullable String svc) {}

    private static byte[] copy(byte[] bytes, int offset, int length) {
        return Arrays.copyOfRange(bytes, offset, offset + length);
    }

    /** The requesting account. */
    ApiAccount served() {
        return served;
    }

    /** The account in which the response is published. */
    ApiAccount answers() {
        return answers;
    }

    /** The account's streams; fails if it has no JetStream. */
    JetStreamAccount account() {
        JetStreamAccount account = served.account();
        if (account == null) {
            throw JetStreamError.NOT_ENABLED_FOR_ACCOUNT.toException();
        }
        return account;
    }

    /** The whole subject. */
    String subject() {
        return subject;
    }

    /** The subject after {@code $JS.API.}. */
    String name() {
        return subject.startsWith(PREFIX) ? subject.substring(PREFIX.length()) : subject;
    }

    /** A token after {@code $JS.API.}, from 0. */
    String token(int index) {
        return tokens[index];
    }

    /** The requesting account's stream that a token names. */
    StreamKey stream(int index) {
        return new StreamKey(served.name(), token(index));
    }

    /** That stream as this server runs it; fails if it does not. */
    StreamEntry entry(int index) {
        return account().require(token(index));
    }

    /** The number of tokens after {@code $JS.API.}. */
    int tokenCount() {
        return tokens.length;
    }

    /** All tokens from {@code index} on. */
    String tokensFrom(int index) {
        return String.join(".", Arrays.asList(tokens).subList(index, tokens.length));
    }

    /** The reply subject; empty if there is none. */
    byte[] reply() {
        return reply;
    }

    /** The body. */
    byte[] body() {
        return body;
    }

    /** Publishes the request once more, for a server that cannot have received it. */
    void publishAgain() {
        answers.repeat(subject.getBytes(StandardCharsets.UTF_8), reply, headers, body);
    }

    /** The approximate memory size. */
    int size() {
        return OVERHEAD + 2 * subject.length() + reply.length + headers.length + body.length;
    }

    /** The sender; null if unknown. */
    @Nullable
    MessageSender origin() {
        return origin;
    }

    /** Null unless the client is connected to a leaf node that extends this JetStream. */
    @Nullable
    LeafOrigin leafOrigin() {
        return LeafOrigin.parse(header(LeafOrigin.HEADER));
    }

    /** The requesting client as shown in advisories; {@code search} is called only the first time. */
    CompletableFuture<ClientInfo> client(Function<ApiRequest, CompletableFuture<ClientInfo>> search) {
        if (client == null) {
            client = search.apply(this);
        }
        return client;
    }

    /** Publishes an advisory that names the requesting client. */
    void advise(Function<ClientInfo, Advisory> advisory) {
        served.reports().advise(this, advisory);
    }

    /** Completed by a handler, on any lane, that knows the approximate size of its response long before it may send it. */
    CompletableFuture<Integer> answerBytes() {
        return answerBytes;
    }

    /** The value of a header, or null. */
    @Nullable
    String header(String name) {
        if (headers.length == 0) {
            return null;
        }
        String block = new String(headers, StandardCharsets.ISO_8859_1);
        int at = block.indexOf("\r\n" + name + ':');
        if (at < 0) {
            return null;
        }
        int start = at + name.length() + 3;
        int end = block.indexOf("\r\n", start);
        String value = block.substring(start, end < 0 ? block.length() : end);
        return new String(value.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).stripLeading();
    }

    /** Fails if the request needs an API level that this server lacks, or the account has no JetStream. */
    void guard() {
        requireLevel();
        account();
    }

    /** Fails if the request needs an API level that this server lacks. */
    void requireLevel() {
        String required = header(REQUIRED_LEVEL);
        if (required != null && !ApiLevel.isMet(required)) {
            throw JetStreamError.REQUIRED_API_LEVEL.toException();
        }
    }

    /** Reads the body, whatever it is. */
    <T> T read(Class<T> type) {
        return GoJson.read(body, type, served.unknownFields());
    }

    /** Reads the body leniently, as some requests do whatever the configuration says. */
    <T> T readLeniently(Class<T> type) {
        return GoJson.read(body, type);
    }

    /** Reads the body unless it is empty, and rejects unknown fields whatever the configuration says. */
    <T> T readStrictly(Class<T> type) {
        return GoJson.read(isEmpty() ? new byte[0] : body, type, UnknownFields.REJECT);
    }

    /** Reads the body if it looks like JSON; any other text is ignored. */
    <T> T readIfJson(Class<T> type) {
        return looksLikeJson() ? read(type) : GoJson.read(new byte[0], type);
    }

    private boolean looksLikeJson() {
        int i = 0;
        while (i < body.length && (body[i] == ' ' || body[i] == '\t' || body[i] == '\n' || body[i] == '\r')) {
            i++;
        }
        return i < body.length && (body[i] == '{' || body[i] == '[');
    }

    /** Whether the body is empty: no bytes, or an object without members. */
    boolean isEmpty() {
        String text = new String(body, StandardCharsets.UTF_8);
        if (text.isEmpty()) {
            return true;
        }
        String stripped = text.strip();
        return stripped.startsWith("{")
                && stripped.endsWith("}")
                && stripped.substring(1, stripped.length() - 1).isBlank();
    }

    /** Fails unless the body is empty. */
    void requireEmpty() {
        if (!isEmpty()) {
            throw JetStreamError.NOT_EMPTY_REQUEST.toException();
        }
    }

    /** Fails if the body is empty. */
    void requireBody() {
        if (isEmpty()) {
            throw JetStreamError.BAD_REQUEST.toException();
        }
    }

    /** Its refusal; {@code what} follows its subject. */
    Refusal refusal(RefusalCause cause, String what) {
        return cause.of("JetStream API request " + Subjects.quote(subject()) + ' ' + what)
                .in(served().name());
    }
}
