package dev.natsbroker.broker.config;

import static dev.natsbroker.broker.config.flags.FlagDefinition.CLIENT_ADVERTISE;
import static dev.natsbroker.broker.config.flags.FlagDefinition.CLUSTER;
import static dev.natsbroker.broker.config.flags.FlagDefinition.CLUSTER_ADVERTISE;
import static dev.natsbroker.broker.config.flags.FlagDefinition.CLUSTER_NAME;
import static dev.natsbroker.broker.config.flags.FlagDefinition.CONNECT_RETRIES;
import static dev.natsbroker.broker.config.flags.FlagDefinition.DEBUG;
import static dev.natsbroker.broker.config.flags.FlagDefinition.DEBUG_TRACE;
import static dev.natsbroker.broker.config.flags.FlagDefinition.DEBUG_VERBOSE_TRACE;
import static dev.natsbroker.broker.config.flags.FlagDefinition.HOST;
import static dev.natsbroker.broker.config.flags.FlagDefinition.HTTPS_PORT;
import static dev.natsbroker.broker.config.flags.FlagDefinition.HTTP_PORT;
import static dev.natsbroker.broker.config.flags.FlagDefinition.JETSTREAM;
import static dev.natsbroker.broker.config.flags.FlagDefinition.LOG;
import static dev.natsbroker.broker.config.flags.FlagDefinition.LOG_SIZE_LIMIT;
import static dev.natsbroker.broker.config.flags.FlagDefinition.LOG_TIME;
import static dev.natsbroker.broker.config.flags.FlagDefinition.LOG_TIME_UTC;
import static dev.natsbroker.broker.config.flags.FlagDefinition.MAX_TRACED_MSG_LEN;
import static dev.natsbroker.broker.config.flags.FlagDefinition.NO_ADVERTISE;
import static dev.natsbroker.broker.config.flags.FlagDefinition.PASSWORD;
import static dev.natsbroker.broker.config.flags.FlagDefinition.PID_FILE;
import static dev.natsbroker.broker.config.flags.FlagDefinition.PORT;
import static dev.natsbroker.broker.config.flags.FlagDefinition.PORTS_FILE_DIR;
import static dev.natsbroker.broker.config.flags.FlagDefinition.PROFILE;
import static dev.natsbroker.broker.config.flags.FlagDefinition.REMOTE_SYSLOG;
import static dev.natsbroker.broker.config.flags.FlagDefinition.ROUTES;
import static dev.natsbroker.broker.config.flags.FlagDefinition.SERVER_NAME;
import static dev.natsbroker.broker.config.flags.FlagDefinition.STORE_DIR;
import static dev.natsbroker.broker.config.flags.FlagDefinition.SYSLOG;
import static dev.natsbroker.broker.config.flags.FlagDefinition.TLS;
import static dev.natsbroker.broker.config.flags.FlagDefinition.TLS_CA_CERT;
import static dev.natsbroker.broker.config.flags.FlagDefinition.TLS_CERT;
import static dev.natsbroker.broker.config.flags.FlagDefinition.TLS_KEY;
import static dev.natsbroker.broker.config.flags.FlagDefinition.TLS_VERIFY;
import static dev.natsbroker.broker.config.flags.FlagDefinition.TOKEN;
import static dev.natsbroker.broker.config.flags.FlagDefinition.TRACE;
import static dev.natsbroker.broker.config.flags.FlagDefinition.USER;
import static dev.natsbroker.broker.config.flags.FlagDefinition.VERBOSE_TRACE;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.config.flags.FlagDefinition;
import dev.natsbroker.broker.config.flags.Flags;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.text.NativeText;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Overrides options with the command-line flags, at startup and on each reload. Used once. */
final class FlagOverrides {
    private final Flags flags;
    private final ConfigFiles files;
    private final OptionValues values = new OptionValues();

    FlagOverrides(Flags flags, ConfigFiles files) {
        this.flags = flags;
        this.files = files;
    }

    BrokerOptions over(BrokerOptions base) {
        requireSupported();
        server();
        logging();
        try {
            security(base);
            cluster(base);
            return new BrokerOptionsBuilder(
                            new OptionValues().setAll(base.values()).setAll(values))
                    .build();
        } catch (IllegalArgumentException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
    }

    private void requireSupported() {
        Long profile = flags.number(PROFILE);
        if (profile != null && profile != 0) {
            throw new ConfigException(
                    "\"--profile\" is not supported by this version: Go profiles do not exist in a JVM; use its own tools");
        }
    }

    private void server() {
        if (flags.has(HOST)) {
            values.set(ServerKeys.HOST, Objects.requireNonNullElse(flags.nonEmpty(HOST), ListenOptions.DEFAULT_HOST));
        }
        number(PORT, ServerKeys.PORT);
        if (values.get(ServerKeys.PORT) == 0) {
            values.reset(ServerKeys.PORT);
        }
        requireOneWord(SERVER_NAME, "server");
        text(SERVER_NAME, ServerKeys.NAME);
        text(CLIENT_ADVERTISE, ServerKeys.CLIENT_ADVERTISE);
        path(PID_FILE, MonitorKeys.PID_FILE);
        path(PORTS_FILE_DIR, MonitorKeys.PORTS_FILE_DIR);
        number(HTTP_PORT, MonitorKeys.HTTP_PORT);
        number(HTTPS_PORT, MonitorKeys.HTTPS_PORT);
        truth(JETSTREAM, List.of(JetStreamKeys.ENABLED));
        path(STORE_DIR, JetStreamKeys.STORE_DIR);
    }

    private void logging() {
        path(LOG, LogKeys.FILE);
        truth(LOG_TIME, List.of(LogKeys.TIME));
        truth(LOG_TIME_UTC, List.of(LogKeys.TIME_UTC));
        Long limit = flags.number(LOG_SIZE_LIMIT);
        if (limit != null) {
            values.set(LogKeys.SIZE_LIMIT, limit);
        }
        truth(SYSLOG, List.of(LogKeys.SYSLOG));
        text(REMOTE_SYSLOG, LogKeys.REMOTE_SYSLOG);
        number(MAX_TRACED_MSG_LEN, LogKeys.MAX_TRACED_BYTES);
        truth(DEBUG, List.of(LogKeys.DEBUG));
        truth(TRACE, List.of(LogKeys.TRACE));
        truth(DEBUG_TRACE, List.of(LogKeys.DEBUG, LogKeys.TRACE));
        truth(DEBUG_VERBOSE_TRACE, List.of(LogKeys.DEBUG, LogKeys.TRACE, LogKeys.TRACE_VERBOSE));
        truth(VERBOSE_TRACE, List.of(LogKeys.TRACE, LogKeys.TRACE_VERBOSE));
    }

    /** Unlike with other flags, an empty value leaves the file's in place. */
    private void cluster(BrokerOptions base) {
        String listen = flags.nonEmpty(CLUSTER);
        if (listen != null) {
            clusterListen(listen);
        }
        String routes = flags.nonEmpty(ROUTES);
        if (routes != null) {
            if (listen == null && !base.cluster().enabled()) {
                throw new ConfigException("solicited routes require cluster capabilities, e.g. --cluster");
            }
            values.set(
                    ClusterKeys.ROUTES,
                    Arrays.stream(routes.split(","))
                            .map(route -> url("--routes", route.strip()))
                            .toList());
        }
        requireOneWord(CLUSTER_NAME, "cluster");
        if (flags.nonEmpty(CLUSTER_NAME) != null) {
            text(CLUSTER_NAME, ClusterKeys.NAME);
        }
        if (flags.nonEmpty(CLUSTER_ADVERTISE) != null) {
            text(CLUSTER_ADVERTISE, ClusterKeys.ADVERTISE);
        }
        truth(NO_ADVERTISE, List.of(ClusterKeys.NO_ADVERTISE));
        number(CONNECT_RETRIES, ClusterKeys.CONNECT_RETRIES);
    }

    private void clusterListen(String text) {
        boolean isRandom = text.endsWith(":-1");
        ServerUrl url = url("--cluster", isRandom ? text.substring(0, text.lastIndexOf(':')) : text);
        if (!isRandom && url.port() == 0) {
            throw new ConfigException("--cluster \"" + url + "\" has no port: use nats://host:port");
        }
        values.set(ClusterKeys.HOST, url.host())
                .set(ClusterKeys.PORT, isRandom ? ListenOptions.RANDOM_PORT : url.port());
        if (url.login() != null) {
            new ClusterOptions.Builder(values).login(url.login());
        }
    }

    private static ServerUrl url(String flag, String text) {
        try {
            return ServerUrl.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(flag + " \"" + text + "\" " + e.getMessage());
        }
    }

    private void security(BrokerOptions base) {
        text(USER, AuthorizationKeys.USER);
        text(PASSWORD, AuthorizationKeys.PASSWORD);
        text(TOKEN, AuthorizationKeys.TOKEN);
        if (Boolean.FALSE.equals(flags.truth(TLS))) {
            values.set(ServerKeys.TLS, null);
        } else if (List.of(TLS, TLS_VERIFY, TLS_CERT, TLS_KEY, TLS_CA_CERT).stream()
                .anyMatch(flags::has)) {
            values.set(ServerKeys.TLS, tls(base.tls()));
        }
    }

    /** Applies the TLS flags; settings that have no flag, such as timeouts, are unchanged. */
    private TlsOptions tls(@Nullable TlsOptions before) {
        String certFile = flags.nonEmpty(TLS_CERT);
        String keyFile = flags.nonEmpty(TLS_KEY);
        String caFile = flags.nonEmpty(TLS_CA_CERT);
        if (certFile == null) {
            throw new ConfigException("TLS Server certificate must be present and valid");
        }
        if (keyFile == null) {
            throw new ConfigException("TLS Server private key must be present and valid");
        }
        requireReadable("error parsing X509 certificate/key pair: ", certFile);
        requireReadable("error parsing X509 certificate/key pair: ", keyFile);
        if (caFile != null) {
            requireReadable("", caFile);
        }
        TlsOptions fresh = TlsOptions.defaults();
        return (before == null ? fresh : before)
                .toBuilder()
                        .certFile(path(certFile))
                        .keyFile(path(keyFile))
                        .caFile(caFile == null ? null : path(caFile))
                        .certs(List.of())
                        .keyMaterial(null)
                        .verify(flags.on(TLS_VERIFY))
                        .verifyOptional(flags.isOptional(TLS_VERIFY))
                        .insecure(false)
                        .cipherSuites(fresh.cipherSuites())
                        .curvePreferences(fresh.curvePreferences())
                        .minVersion(fresh.minVersion())
                        .build();
    }

    private void requireReadable(String prefix, String file) {
        try {
            files.read(file);
        } catch (ConfigException e) {
            throw new ConfigException(prefix + e.getMessage());
        }
    }

    private void requireOneWord(FlagDefinition flag, String kind) {
        String name = flags.text(flag);
        if (name != null && name.indexOf(' ') >= 0) {
            throw new ConfigException(kind + " name cannot contain spaces");
        }
    }

    private void text(FlagDefinition flag, Option<@Nullable String> option) {
        if (flags.has(flag)) {
            values.set(option, flags.nonEmpty(flag));
        }
    }

    private void number(FlagDefinition flag, Option<Integer> option) {
        Long number = flags.number(flag);
        if (number != null) {
            values.set(option, ConfigScalars.toInt(number));
        }
    }

    private void truth(FlagDefinition flag, List<Option<Boolean>> options) {
        if (flags.has(flag)) {
            options.forEach(option -> values.set(option, flags.on(flag)));
        }
    }

    private void path(FlagDefinition flag, Option<@Nullable Path> option) {
        String text = flags.text(flag);
        if (text != null) {
            values.set(option, path(text));
        }
    }

    private static @Nullable Path path(String text) {
        try {
            return text.isEmpty() ? null : NativeText.path(text);
        } catch (InvalidPathException e) {
            throw new ConfigException("path '" + text + "' is invalid: " + e.getReason());
        }
    }
}
