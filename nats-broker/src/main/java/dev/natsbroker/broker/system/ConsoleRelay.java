package dev.natsbroker.broker.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.monitoring.BrokerView;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets the console of a server without accounts and logins see the servers and kick, although nobody can sign in to its system account. Owned by
 * the control lane.
 *
 * <p>The client's server checks who asks, and passes the request through the system account, where no client can forge it. It has other subjects
 * than a system request, so that only servers respond that have a console and no logins themselves.
 */
final class ConsoleRelay {

    /** Takes the place of {@link SystemRequest#PREFIX}. */
    static final String PREFIX = "$SYS.CONSOLE.";

    private static final List<String> OF_SERVER =
            List.of("VARZ", "CONNZ", "JSZ", "HEALTHZ", "FINDINGSZ", "ROUTEZ", "GATEWAYZ", "LEAFZ", "KICK");
    private static final String REFUSAL =
            "only the console of a server without accounts and logins may ask this; sign in to the system account";
    private static final byte[] SID = {'c'};
    private static final byte[] NONE = {};

    private final BrokerView view;
    private final Account system;
    private final SystemServices.Channels channels;
    private final ServerIdentity server;
    /** Precedes the client's reply subject while its request is in the system account. */
    private final String replyPrefix;

    ConsoleRelay(BrokerView view, Account system, SystemServices.Channels channels, ServerIdentity server) {
        this.view = view;
        this.system = system;
        this.channels = channels;
        this.server = server;
        this.replyPrefix = PREFIX + "REPLY." + view.serverId() + '.';
    }

    /** @param responder answers the requests that have reached the system account */
    void start(ServedAccount responder) {
        subscribe(
                view.accounts().defaultAccount(),
                PREFIX + "SERVER.>",
                channels.intake().localSinkOf(this::relay));
        subscribe(system, replyPrefix + '>', channels.intake().sinkOf(this::relayResponse));
        MessageSink requests = channels.intake().sinkOf(request -> {
            if (isOpen()) {
                responder.receive(request);
            }
        });
        List.of("PING", "PING.IDZ", "PING." + History.REQUEST)
                .forEach(name -> subscribe(system, PREFIX + "SERVER." + name, requests));
        OF_SERVER.forEach(name -> subscribe(system, PREFIX + "SERVER." + view.serverId() + '.' + name, requests));
    }

    private static void subscribe(Account account, String subject, MessageSink sink) {
        account.interest().add(new Subscription(sink, subject.getBytes(UTF_8), null, SID));
    }

    /** Asked for each request, since a reload may add logins. */
    private boolean isOpen() {
        return view.options().accounts().isEmpty() && view.clients().admitsEverybody();
    }

    private boolean isConsole(@Nullable MessageSender sender) {
        ClientConnection client =
                sender == null ? null : view.clients().find(sender.describe().id());
        return client != null && client.isAtConsole();
    }

    private void relay(Message request) {
        if (!request.hasReply()) {
            return;
        }
        String reply = new String(request.buffer(), request.replyOffset(), request.replyLength(), UTF_8);
        if (isOpen() && isConsole(request.origin())) {
            byte[] relayed = (replyPrefix + reply).getBytes(UTF_8);
            OutboundMessage outbound = new OutboundMessage()
                    .to(request.subjectBuffer(), request.subjectOffset(), request.subjectLength())
                    .reply(relayed, 0, relayed.length);
            publish(system, outbound.body(NONE, payloadOf(request)));
        } else {
            respond(reply, SystemResponse.refused(REFUSAL).encode(server));
        }
    }

    private void relayResponse(Message response) {
        String subject =
                new String(response.subjectBuffer(), response.subjectOffset(), response.subjectLength(), UTF_8);
        if (isOpen()) {
            respond(subject.substring(replyPrefix.length()), payloadOf(response));
        }
    }

    private void respond(String reply, byte[] payload) {
        publish(
                view.accounts().defaultAccount(),
                new OutboundMessage().to(reply.getBytes(UTF_8)).body(NONE, payload));
    }

    private void publish(Account account, OutboundMessage message) {
        channels.publishers().apply(account).publish(message);
    }

    private static byte[] payloadOf(Message message) {
        int body = message.bodyOffset();
        return Arrays.copyOfRange(message.buffer(), body + message.headersLength(), body + message.bodyLength());
    }
}
