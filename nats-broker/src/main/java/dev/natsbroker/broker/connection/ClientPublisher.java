package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.account.IndirectPublishing;
import dev.natsbroker.broker.account.ResponseWatcher;
import dev.natsbroker.broker.account.ScheduleSubjects;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.ConnectOptions;
import dev.natsbroker.broker.protocol.ControlLines;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.routing.MatchCache;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.routing.Tracing;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.trace.Trace;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Handles PUB and HPUB of one client: checks, mappings, routing and the "no responders" status. Owned by the event loop. */
final class ClientPublisher {

    private final ClientConnection connection;
    private final ClientSession session;
    private final ClientSink sink;
    private final ClientSubscriptions subscriptions;
    private final Login login;
    private final ProtocolTrace protocolTrace;
    private final LoopContext loop;
    private boolean pedantic = true;
    private MessageSource source;

    ClientPublisher(
            ClientConnection connection,
            ClientSession session,
            ClientSink sink,
            ClientSubscriptions subscriptions,
            ProtocolTrace protocolTrace) {
        this.connection = connection;
        this.session = session;
        this.sink = sink;
        this.subscriptions = subscriptions;
        this.login = session.login();
        this.protocolTrace = protocolTrace;
        this.loop = connection.loop();
        this.source = MessageSource.ofClient(null, false);
    }

    void configure(ConnectOptions options, boolean headers) {
        pedantic = options.pedantic();
        source = MessageSource.ofClient(options.echo() ? null : sink, options.noResponders() && headers);
    }

    void publish(Message message) {

        message.origin(connection);
        MatchCache matchCache = login.matchCache();
        if (Tracing.isAskedFor(message, matchCache)) {
            publishTraced(message, matchCache);
        } else {
            publish(message, matchCache, null);
        }
    }

    /** Keeps a copy of a message that exceeds a rate limit until its turn has come. */
    void publishAfterPause(Message message) {
        Message copy = OutboundMessage.copyOf(message);
        connection.throttle().defer(() -> publish(copy));
    }

    private void publishTraced(Message message, MatchCache matchCache) {
        Tracing tracing = loop.router().tracing();
        Trace trace =
                tracing.isSampled(message, matchCache) ? tracing.begin(message, matchCache, connection.traced()) : null;
        if (trace == null) {
            publish(tracing.disabled(message), matchCache, null); // otherwise other servers would trace it
        } else if (!tracing.accepts(trace)) {
            if (!trace.isOnly()) {
                publish(tracing.disabled(message), matchCache, null);
            }
        } else if (mayReportTo(trace.destination())) {
            publish(message, matchCache, trace);
            trace.end();
        }
    }

    /** A response permission covers one response, while every server on the path sends a trace event. */
    private boolean mayReportTo(byte[] subject) {
        Permissions permissions = login.permissions();
        if (ReservedSubjects.isReserved(subject, 0, subject.length, login.account())
                || (permissions != null && !permissions.mayPublish(subject, 0, subject.length))) {
            denySubject(subject, 0, subject.length, null);
            return false;
        }
        return true;
    }

    private void publish(Message message, MatchCache matchCache, @Nullable Trace trace) {
        byte[] bytes = message.buffer();
        int offset = message.subjectOffset();
        int length = message.subjectLength();
        if (pedantic && !Subjects.isValidPublish(bytes, offset, length)) {
            connection.fail(ProtocolError.INVALID_PUBLISH_SUBJECT);
        }
        boolean goesOn = login.map(message);
        if (message.subjectBuffer() != bytes) {
            protocolTrace.mapped(message, offset, length);
            if (trace != null) {
                trace.mapped(message);
            }
        }
        protocolTrace.publishedBody(message);
        if (goesOn && !isAllowed(message, trace)) {
            return;
        }
        if (goesOn && forwardsStampToStream(message)) {
            OwnedInboxes.cancelStamp(message);
        }
        if (goesOn && (login.permissions() != null || matchCache.account().verifiesSenders())) {
            routeWithSender(message, matchCache, trace);
        } else {
            route(message, goesOn, matchCache, trace);
        }
    }

    private void routeWithSender(Message message, MatchCache matchCache, @Nullable Trace trace) {
        Message verified =
                login.withSender(message, loop.router(), connection.settings().maxPayload());
        if (verified != message && !hasSpace(verified)) {
            connection.fail(ProtocolError.MAX_PAYLOAD);
        } else {
            route(verified, true, matchCache, trace);
        }
    }

    /** A nats-server behind a route or gateway would pass a larger message on to a leaf node, which closes its connection for it. */
    private boolean hasSpace(Message enlarged) {
        return enlarged.bodyLength() <= connection.settings().maxPayload()
                || !connection.settings().hasRoutesOrGateways();
    }

    private void route(Message message, boolean goesOn, MatchCache matchCache, @Nullable Trace trace) {
        session.acknowledge();
        ResponseWatcher watcher = matchCache.account().responseWatcher();
        if (watcher != null && goesOn) {
            watcher.published(message);
        }
        RequestedStreams streams = connection.requestedStreams();
        if (streams != null && !streams.isEmpty() && goesOn && trace == null && lacksResponders(message, matchCache)) {
            Message copy = OutboundMessage.copyOf(message);
            copy.origin(connection);
            streams.await(() -> answerIfUnheard(copy, loop.router().publish(copy, matchCache, source), matchCache));
        } else {
            answerIfUnheard(
                    message, goesOn ? loop.router().publish(message, matchCache, source, trace) : 0, matchCache);
        }
    }

    private boolean lacksResponders(Message message, MatchCache matchCache) {
        return source.wantsNoResponders()
                && message.hasReply()
                && !Router.hasInterest(
                        message.subjectBuffer(), message.subjectOffset(), message.subjectLength(), matchCache);
    }

    private void answerIfUnheard(Message message, int receivers, MatchCache matchCache) {
        if (receivers == 0 && source.wantsNoResponders() && message.hasReply()) {
            answerNoResponders(message, matchCache);
        }
    }

    private boolean isAllowed(Message message, @Nullable Trace trace) {
        if (!login.mayPublish(message)) {
            denySubject(message.subjectBuffer(), message.subjectOffset(), message.subjectLength(), trace);
            return false;
        }
        if (message.hasReply() && !mayNameReply(message)) {
            denyReply(message, trace);
            return false;
        }
        return maySchedule(message, trace);
    }

    private boolean maySchedule(Message message, @Nullable Trace trace) {
        Permissions permissions = login.permissions();
        byte[] denied =
                permissions == null ? null : ScheduleSubjects.deniedForClient(permissions, login.account(), message);
        if (denied != null) {
            denySubject(denied, 0, denied.length, trace);
        }
        return denied == null;
    }

    private boolean mayNameReply(Message message) {
        Permissions permissions = login.permissions();
        return !ReservedSubjects.isReservedReply(message.buffer(), message.replyOffset(), message.replyLength())
                && (permissions == null || IndirectPublishing.allowsReply(permissions, login.account(), message));
    }

    private boolean forwardsStampToStream(Message message) {
        return subscriptions.inboxes().isForeign(message)
                && login.account()
                        .captured()
                        .match(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
    }

    private void denySubject(byte[] subject, int offset, int length, @Nullable Trace trace) {
        String quoted = Subjects.quote(Arrays.copyOfRange(subject, offset, offset + length));
        deny(ControlLines.publishDenied(quoted), login.violationBy(subject, offset, length));
        if (trace != null) {
            trace.refused("Permissions Violation for Publish to " + quoted);
        }
    }

    private void denyReply(Message message, @Nullable Trace trace) {
        int offset = message.replyOffset();
        String quoted = Subjects.quote(Arrays.copyOfRange(message.buffer(), offset, offset + message.replyLength()));
        deny(ControlLines.replyDenied(quoted), "Publish Violation - Reply " + quoted);
        if (trace != null) {
            trace.refused("Permissions Violation for Publish with Reply of " + quoted);
        }
    }

    private void deny(byte[] line, String logText) {
        connection.reject(
                line,
                Level.ERROR,
                connection.denial(RefusalCause.PUBLISH_DENIED).of(logText));
    }

    /** The status is sent to a plain subscription of the requester itself; to only one if several match. */
    private void answerNoResponders(Message request, MatchCache matchCache) {
        Subscription inbox = Router.plainSubscription(
                sink, request.buffer(), request.replyOffset(), request.replyLength(), matchCache);
        if (inbox != null) {
            String subject = request.subjectText();
            // The console keeps asking for services and for JetStream, and their absence is a valid answer.
            if (!(connection.isAtConsole() && (subject.startsWith("$SRV.") || subject.startsWith("$JS.API.")))) {
                connection.refused(
                        Level.DEBUG, RefusalCause.NO_RESPONDERS.of("No responders on " + Subjects.quote(subject)));
            }
            ClientMessages.appendNoResponders(connection.link().staged(), request, inbox.sid());
        }
    }
}
