package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionChanges;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares two sets of options by their declarations, and applies the rules of a reload that involve several options. */
final class OptionsComparison {

    /** Keys and blocks in the order in which nats-server reports changes. Others follow. */
    private static final List<String> ORDER = List.of("""
            server_name host port client_advertise trace debug trace_verbose trace_headers disable_sublist_cache no_header_support logtime
            logtime_utc max_connections max_subscriptions max_sub_tokens authorization.users accounts mappings operator
            authorization.auth_callout trusted_keys resolver resolver_tls resolver_pinned_accounts resolver_preload default_sentinel
            no_auth_user system_account no_system_account authorization.user authorization.password proxy_protocol proxies authorization.token
            ping_interval ping_max http_host http_port http_base_path https_port authorization.timeout max_control_line max_connect_line max_payload max_pending
            no_fast_producer_stall pid_file ports_file_dir log_file log_size_limit log_max_num syslog remote_syslog tls allow_non_tls
            jetstream.enabled jetstream.extension_hint default_js_domain jetstream websocket mqtt.tls mqtt console cluster gateway leafnodes
            write_deadline write_timeout max_closed_clients lame_duck_duration lame_duck_grace_period max_traced_msg_len""".split("\\s"));

    private final BrokerOptions running;
    private final BrokerOptions wanted;
    private final OptionChanges changes = new OptionChanges();

    OptionsComparison(BrokerOptions running, BrokerOptions wanted) {
        this.running = running;
        this.wanted = wanted;
    }

    OptionsDifference compare() {
        Declarations.all().stream()
                .filter(this::matters)
                .filter(option -> !EffectiveValues.areEqual(option, running, wanted))
                .sorted(Comparator.comparingInt(OptionsComparison::rank))
                .forEach(this::compare);
        return new OptionsDifference(changes.reloaded(), changes.refused());
    }

    private static int rank(Option<?> option) {
        int rank = ORDER.indexOf(
                ORDER.contains(option.key()) ? option.key() : option.key().replaceFirst("\\..*", ""));
        return rank < 0 ? ORDER.size() : rank;
    }

    private boolean matters(Option<?> option) {
        return switch (option.key()) {
            case "port" -> wanted.listen().port() != ListenOptions.RANDOM_PORT;
            case "no_auth_user" -> !noAuthUserGoesWithItsUser();
            case "jetstream.enabled", "jetstream.extension_hint" ->
                true; // the hint affects leaf nodes without JetStream
            default ->
                !option.key().startsWith("jetstream.")
                        || (running.jetStream().enabled() && wanted.jetStream().enabled());
        };
    }

    private boolean noAuthUserGoesWithItsUser() {
        String before = running.authorization().noAuthUser();
        return before != null
                && wanted.authorization().noAuthUser() == null
                && wanted.allUsers().map(UserOptions::identity).noneMatch(before::equals);
    }

    private void compare(Declaration<?> option) {
        switch (option.key()) {
            case "authorization.users" -> {
                changes.log("authorization nkey users", users(running, true), users(wanted, true));
                changes.log("authorization users", users(running, false), users(wanted, false));
            }
            case "accounts" -> changes.log("accounts", accounts(running), accounts(wanted));
            case "operator" -> operators(running.get(OperatorKeys.OPERATORS), wanted.get(OperatorKeys.OPERATORS));
            case "proxies" -> {
                trustedProxies(running, wanted, "removed");
                trustedProxies(wanted, running, "added");
            }
            case "authorization.timeout" ->
                seconds("authorization timeout", running.authTimeout(), wanted.authTimeout());
            case "no_fast_producer_stall" -> stall(wanted.limits().noFastProducerStall());
            case "tls" -> tls();
            case "jetstream.store_dir" -> storeDirectory(wanted.jetStream().storeDirectory());
            case "jetstream.max_memory_store" -> space(running.jetStream(), wanted.jetStream());
            default -> option.compare(running.values(), wanted.values(), changes);
        }
        if (option == LeafNodeKeys.REMOTES
                && running.extendsJetStream() != wanted.extendsJetStream()
                && running.hasJetStreamCluster() != wanted.hasJetStreamCluster()) {
            changes.reject(
                    "the leafnode remote of the system account: it decides whether JetStream runs alone or extends"
                            + " the cluster of the hub, so restart the server to change it");
        }
    }

    private static List<Object> users(BrokerOptions options, boolean nkeys) {
        List<Object> users = new ArrayList<>();
        options.authorization().users().stream()
                .filter(user -> (user.nkey() != null) == nkeys)
                .forEach(users::add);
        options.accounts()
                .forEach((name, account) -> account.users().stream()
                        .filter(user -> (user.nkey() != null) == nkeys)
                        .forEach(user -> users.add(List.of(name, user))));
        if (!users.isEmpty()) {
            users.add(String.valueOf(options.authorization().defaultPermissions()));
        }
        return users;
    }

    /** The accounts without their users. */
    private static Map<String, AccountOptions> accounts(BrokerOptions options) {
        return options.accounts().values().stream()
                .collect(Collectors.toMap(AccountOptions::name, account -> account.withUsers(List.of())));
    }

    /** Whether a changed JWT is a renewal is decided where it is read. */
    private void operators(List<String> before, List<String> after) {
        if (before.size() == after.size()) {
            changes.log("trusted operators");
        } else {
            changes.reject("TrustedOperators: operator count changed, so restart the server");
        }
    }

    /** Reports the keys that only {@code one} has. */
    private void trustedProxies(BrokerOptions one, BrokerOptions other, String change) {
        String keys = one.listen().trustedProxies().stream()
                .filter(key -> !other.listen().trustedProxies().contains(key))
                .map(GoFormat::quote)
                .collect(Collectors.joining(" "));
        changes.log("proxies trusted keys [" + keys + "] were " + change, "", keys);
    }

    private void seconds(String name, Duration before, Duration after) {
        changes.log(name + " = " + GoFormat.seconds(after), before, after);
    }

    private void stall(boolean never) {
        changes.log(
                "fast producers will " + (never ? "not " : "") + "be stalled",
                running.limits().noFastProducerStall(),
                never);
    }

    private void tls() {
        TlsOptions before = Objects.requireNonNullElse(running.tls(), TlsOptions.defaults());
        TlsOptions after = Objects.requireNonNullElse(wanted.tls(), TlsOptions.defaults());
        for (Declaration<?> option : TlsKeys.BLOCK.declarations()) {
            option.compare(before.toBuilder().values, after.toBuilder().values, changes);
        }
        seconds("tls timeout", before.timeout(), after.timeout());
        // Certificates may have been renewed in place, so TLS is reapplied on each reload.
        if (running.tls() != null || wanted.tls() != null) {
            changes.log(wanted.tls() == null ? "tls = disabled" : "tls = enabled");
        }
        changes.log(after.pinnedCerts().size() + " pinned_certs", before.pinnedCerts(), after.pinnedCerts());
        handshakeFirst(before.handshakeFirst(), after.handshakeFirst());
    }

    private void handshakeFirst(HandshakeFirst before, HandshakeFirst after) {
        boolean first = after.mode() != HandshakeFirst.Mode.OFF;
        changes.log("Client TLS handshake first: " + first, before.mode() != HandshakeFirst.Mode.OFF, first);
        String delay = GoFormat.duration(after.fallback());
        changes.log("Client TLS handshake first fallback delay: " + delay, before.fallback(), after.fallback());
    }

    private void storeDirectory(@Nullable Path after) {
        if (!Objects.equals(running.jetStream().storeDirectory(), after)) {
            changes.reject(after == null ? "jetstream storage dir" : "jetstream storage directory");
        }
    }

    private void space(JetStreamOptions before, JetStreamOptions after) {
        String ofMemory = problemOfSpace(before.maxMemoryBytes(), after.maxMemoryBytes());
        String problem = ofMemory == null ? problemOfSpace(before.maxFileBytes(), after.maxFileBytes()) : ofMemory;
        if (problem != null) {
            changes.reject(problem);
            return;
        }
        grown("max_mem_store", before.maxMemoryBytes(), after.maxMemoryBytes());
        grown("max_file_store", before.maxFileBytes(), after.maxFileBytes());
    }

    /** A limit determined automatically at startup is fixed, and a limit cannot shrink because streams may have reserved the space. */
    private static @Nullable String problemOfSpace(long before, long after) {
        if (before == after) {
            return null;
        }
        if (before == JetStreamOptions.AUTOMATIC) {
            return "jetstream dynamic max memory and store";
        }
        if (after == JetStreamOptions.AUTOMATIC) {
            return "jetstream max memory and max store";
        }
        return after < before ? "decreasing jetstream max memory and store" : null;
    }

    private void grown(String name, long before, long after) {
        changes.log("JetStream " + name + " = " + GoFormat.bytes(after), before, after);
    }
}
