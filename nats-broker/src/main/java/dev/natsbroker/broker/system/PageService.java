package dev.natsbroker.broker.system;

import dev.natsbroker.broker.system.RequestOptions.Table;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The monitoring pages that are available through system requests, and their options. */
enum PageService {
    VARZ("/varz", new Table()),
    CONNZ(
            "/connz",
            new Table()
                    .text("sort", "sort")
                    .flags("auth")
                    .flag("subscriptions", "subs", "true")
                    .flag("subscriptions_detail", "subs", "detail")
                    .numbers("offset", "limit", "cid")
                    .choice("state", "open", "closed", "all")
                    .text("user", "user")
                    .text("mqtt_client", "mqtt_client")
                    .text("search", "search")
                    .text("acc", "acc")
                    .text("filter_subject", "filter_subject")),
    SUBSZ(
            "/subsz",
            new Table()
                    .numbers("offset", "limit")
                    .flag("subscriptions", "subs", "true")
                    .text("account", "acc")
                    .text("test", "test")),
    ROUTEZ("/routez", new Table().flag("subscriptions", "subs", "true").flag("subscriptions_detail", "subs", "detail")),
    GATEWAYZ(
            "/gatewayz",
            new Table()
                    .text("name", "gw_name")
                    .flag("accounts", "accs", "true")
                    .text("account_name", "acc_name")
                    .flag("subscriptions", "subs", "true")
                    .flag("subscriptions_detail", "subs", "detail")),
    LEAFZ("/leafz", new Table().flag("subscriptions", "subs", "true").text("account", "acc")),
    ACCOUNTZ("/accountz", new Table().text("account", "acc")),
    JSZ(
            "/jsz",
            new Table()
                    .text("account", "acc")
                    .flags("accounts", "streams", "config", "raft", "attention", "disk")
                    .text("stream", "stream")
                    .text("subjects", "subjects")
                    .number("stream_limit", "stream-limit")
                    .flag("consumer", "consumers", "true")
                    .flag("direct_consumer", "direct-consumers", "true")
                    .flag("leader_only", "leader-only", "true")
                    .flag("stream_leader_only", "stream-leader-only", "true")
                    .numbers("offset", "limit")),
    HEALTHZ(
            "/healthz",
            new Table()
                    .flags("js-enabled", "js-enabled-only", "js-server-only", "js-meta-only", "details")
                    .flags("leaf-remotes-connected", "operators-valid")
                    .text("account", "account")
                    .text("stream", "stream")
                    .text("consumer", "consumer")),
    FINDINGSZ(
            "/findingsz",
            new Table().text("account", "acc").text("stream", "stream").numbers("limit")),
    REFUSALZ("/refusalz", new Table().text("cause", "cause")),
    EXPVARZ("/debug/vars", new Table()),
    IPQUEUESZ("/ipqueuesz", new Table().flags("all").text("filter", "queues")),
    PROFILEZ("/profilez", new Table().text("name", "name").numbers("debug", "duration")),
    RAFTZ("/raftz", new Table().text("account", "acc").text("group", "group")),
    /** The traffic of accounts, requested by account name. */
    STATZ("/accstatz", new Table().names("accounts", "acc").flag("include_unused", "unused", "true"));

    private final String path;
    private final Table options;

    PageService(String path, Table options) {
        this.path = path;
        this.options = options;
    }

    /** The service with this last token, or null. */
    static @Nullable PageService named(String token) {
        for (PageService service : values()) {
            if (service.name().equals(token.toUpperCase(Locale.ROOT))) {
                return service;
            }
        }
        return null;
    }

    String path() {
        return path;
    }

    RequestOptions read(byte[] body) {
        return options.read(body);
    }
}
