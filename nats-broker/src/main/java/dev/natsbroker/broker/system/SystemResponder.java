package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.config.ResponseOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.RawJson;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.SenderInfo;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Pages;
import dev.natsbroker.broker.monitoring.jetstream.Jsz;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds the response to each system request. That may be slow and query lanes and event loops, so it must not be called on one of those. Used
 * by one thread for queries, and by one for the other requests.
 */
record SystemResponder(
        BrokerView view,
        ServerIdentity server,
        ServerStats figures,
        ServerCommands commands,
        Supplier<Pages> pages,
        @Nullable ClaimsServices claims) {
    /** The token that addresses all servers or accounts in place of a name. */
    private static final String ALL = "PING";

    private static final RequestOptions.Table SERVERS = new RequestOptions.Table();

    /**
     * The response messages; none if this server does not respond.
     *
     * @throws GoJsonException if the body of the request is invalid
     */
    List<byte[]> answers(SystemRequest request) {
        if (claims != null && request.token(0).equals("CLAIMS")) {
            return claims.answer(request.token(1), null, request.body());
        }
        if (claims != null && request.token(2).equals("CLAIMS")) {
            return claims.answer(request.token(3), request.token(1), request.body());
        }
        byte[] answer = switch (request.token(0)) {
            case "USER" -> userInfo(request);
            case "ACCOUNT" -> ofAccount(request);
            default -> ofServer(request);
        };
        return answer == null ? List.of() : List.of(answer);
    }

    private byte @Nullable [] encoded(@Nullable SystemResponse answer) {
        return answer == null ? null : answer.encode(server);
    }

    private byte @Nullable [] userInfo(SystemRequest request) {
        MessageSender origin = request.origin();
        if (origin == null) {
            return null;
        }
        SenderInfo client = origin.describe();
        ClientConnection connection = view.clients().find(client.id());
        Permissions permissions = connection == null ? null : connection.permissions();
        long expires = connection == null ? 0 : connection.snapshot(false).expiresSeconds();
        long left =
                expires == 0 ? 0 : TimeUnit.SECONDS.toNanos(expires - view.now().getEpochSecond());
        JsonObject user = new JsonObject()
                .with("user", Objects.requireNonNullElse(client.user(), ""))
                .with("account", client.account())
                .with("account_name", client.accountName())
                .withNonEmpty(
                        "user_name",
                        client.signed() == null ? null : client.signed().name())
                .withNonEmpty("permissions", permissions == null ? null : describe(permissions))
                .withNonEmpty("expires", left);
        return server.message("data", user);
    }

    private static JsonObject describe(Permissions granted) {
        ResponseOptions responses = granted.responses();
        JsonObject json = new JsonObject()
                .with("publish", describe(granted.options().publish()))
                .with("subscribe", describe(granted.options().subscribe()));
        return responses == null
                ? json
                : json.with(
                        "responses",
                        Map.of(
                                "max",
                                responses.maxMessages(),
                                "ttl",
                                responses.expires().toNanos()));
    }

    private static JsonObject describe(SubjectRules rules) {
        return new JsonObject().withNonEmpty("allow", rules.allow()).withNonEmpty("deny", rules.deny());
    }

    private byte @Nullable [] ofServer(SystemRequest request) {
        String name = request.token(2);
        if (name.isEmpty() || name.equals("STATSZ") || name.equals("IDZ")) {
            if (!SERVERS.read(request.body()).concerns(view)) {
                return null;
            }
            return name.equals("IDZ") ? GoJson.compact(server.names()) : figures.statsz();
        }
        PageService service = PageService.named(name);
        if (service == null) {
            return encoded(commands.follow(name, request.body()));
        }
        RequestOptions options = service.read(request.body());
        if (!options.concerns(view)) {
            return null;
        }
        if (!request.account().isSystem()) {
            options.put(
                    "acc", request.account().name()); // whatever it requests, an account sees only its own connections
        }
        return encoded(read(service, options));
    }

    private byte @Nullable [] ofAccount(SystemRequest request) {
        boolean all = request.account().isSystem() && request.token(1).equals(ALL);
        String account = request.account().isSystem()
                ? request.token(1)
                : request.account().name();
        String name = request.token(2);
        if (name.equals("CONNS")) {
            Account found = view.accounts().find(account);
            // All servers get the request; those without clients of the account do not respond.
            return found == null || found.connections() == 0 ? null : figures.connections(account);
        }
        PageService service = name.equals("INFO") ? PageService.ACCOUNTZ : PageService.named(name);
        if (service == null) {
            return null;
        }
        RequestOptions options = service.read(request.body());
        if (!options.concerns(view)) {
            return null;
        }
        if (!all) {
            options.put("acc", account);
        }
        options.put("leader-only", "false"); // every server shows its part of an account
        SystemResponse answer = Objects.requireNonNull(read(service, options));
        if (!(answer.data() instanceof RawJson page) || answer.code() != 0) {
            return encoded(answer);
        }
        return switch (service) {
            case ACCOUNTZ -> encoded(SystemResponse.of(partsOf(page).accountDetail()));
            case JSZ -> encoded(ofJetStream(account, partsOf(page).accountDetails()));
            // Many servers get the request; those without connections of the account do not respond.
            case STATZ -> partsOf(page).accountStatz().isEmpty() ? null : encoded(answer);
            default -> encoded(answer);
        };
    }

    private static AccountParts partsOf(RawJson page) {
        return GoJson.pick(page.text(), AccountParts.class);
    }

    private SystemResponse ofJetStream(String account, List<RawJson> details) {
        if (!details.isEmpty()) {
            return SystemResponse.of(details.get(0));
        }
        if (view.jetStream() == null) {
            return SystemResponse.noData("jetstream not enabled");
        }
        boolean isKnown = view.accounts().find(account) != null;
        return SystemResponse.noData("account \"" + account + "\" not " + (isKnown ? "jetstream enabled" : "found"));
    }

    /** Null if another server answers. */
    private @Nullable SystemResponse read(PageService service, RequestOptions options) {
        if (service == PageService.RAFTZ && !view.options().hasJetStreamCluster()) {
            return SystemResponse.of(Map.of()); // a standalone server has no groups
        }
        if (service == PageService.PROFILEZ) {
            return Profile.read(pages.get(), options.query());
        }
        Page page = pages.get().render(service.path(), options.query());
        if (Jsz.NOT_LEADER.equals(page)) {
            return null;
        }
        if (page == null || !page.contentType().startsWith(Page.JSON)) {
            return SystemResponse.noData(
                    page == null ? "no such page" : new String(page.body(), StandardCharsets.UTF_8).strip());
        }
        if (service == PageService.HEALTHZ) {
            Health health = GoJson.read(page.body(), Health.class);
            return SystemResponse.of(new Health(health.status, page.status(), health.error, health.errors));
        }
        return SystemResponse.of(RawJson.of(page.body()));
    }

    /** What the pages {@code /accountz}, {@code /jsz} and {@code /accstatz} show of single accounts. */
    private record AccountParts(RawJson accountDetail, List<RawJson> accountDetails, List<RawJson> accountStatz) {}

    /** The page {@code /healthz} with its code, which HTTP has in the response's first line. */
    private record Health(
            String status,
            int statusCode,
            @OmitEmpty String error,
            @OmitEmpty List<RawJson> errors) {}
}
