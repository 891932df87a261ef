package dev.natsbroker.broker.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.system.SystemContext;
import dev.natsbroker.broker.system.SystemServices;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets the console of a server without accounts and logins see the servers and kick, although nobody can sign in to its system account. Owned by
 * the control lane.
 *
 * <p>The client's server checks who asks, and passes the request through the system account, where no client can forge it. It has other subjects
 * than a system request, so that only servers respond that have a console and no logins themselves.
 */
final class ConsoleRelay {

    /** Takes the place of {@code $SYS.REQ.}. */
    private static final String PREFIX = "$SYS.CONSOLE.";

    private static final List<String> OF_ALL = List.of("PING", "PING.IDZ", "PING." + History.REQUEST);
    private static final List<String> OF_SERVER =
            List.of("VARZ", "CONNZ", "JSZ", "HEALTHZ", "FINDINGSZ", "REFUSALZ", "ROUTEZ", "GATEWAYZ", "LEAFZ", "KICK");
    private static final String REFUSAL =
            "only the console of a server without accounts and logins may ask this; sign in to the system account";
    private static final char SID = 'c';

    private final BrokerView view;
    private final Account system;
    private final SystemServices services;
    private final SystemContext context;
    /** Precedes the client's reply subject while its request is in the system account. */
    private final String replyPrefix;

    ConsoleRelay(SystemServices services, Account system) {
        this.services = services;
        this.context = services.context();
        this.view = context.view();
        this.system = system;
        this.replyPrefix = PREFIX + "REPLY." + view.serverId() + '.';
    }

    void start() {
        LaneIntake intake = context.tenantIntake();
        LaneReceiver responder = services.responder(system, PREFIX);
        context.subscribe(view.accounts().defaultAccount(), PREFIX + "SERVER.>", SID, intake.localSinkOf(this::relay));
        context.subscribe(system, replyPrefix + '>', SID, intake.sinkOf(this::relayResponse));
        MessageSink requests = intake.sinkOf(request -> {
            if (isOpen()) {
                responder.receive(request);
            }
        });
        Stream.concat(OF_ALL.stream(), OF_SERVER.stream().map(name -> view.serverId() + '.' + name))
                .forEach(name -> context.subscribe(system, PREFIX + "SERVER." + name, SID, requests));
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
            context.publish(system, request.subjectText(), replyPrefix + reply, request.copyPayload());
        } else {
            respond(reply, services.refusal(REFUSAL));
        }
    }

    private void relayResponse(Message response) {
        if (isOpen()) {
            respond(response.subjectText().substring(replyPrefix.length()), response.copyPayload());
        }
    }

    private void respond(String reply, byte[] payload) {
        context.publish(view.accounts().defaultAccount(), reply, "", payload);
    }
}
