package dev.natsbroker.broker.config;

import static dev.natsbroker.broker.config.flags.FlagDefinition.CLUSTER;
import static dev.natsbroker.broker.config.flags.FlagDefinition.CLUSTER_ADVERTISE;
import static dev.natsbroker.broker.config.flags.FlagDefinition.CLUSTER_NAME;
import static dev.natsbroker.broker.config.flags.FlagDefinition.CONNECT_RETRIES;
import static dev.natsbroker.broker.config.flags.FlagDefinition.NO_ADVERTISE;
import static dev.natsbroker.broker.config.flags.FlagDefinition.ROUTES;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.flags.Flags;
import dev.natsbroker.broker.config.value.Keys;
import java.util.Arrays;

/** The cluster flags of the command line, which override the {@code cluster} block. */
final class ClusterFlags {
    private static final String RANDOM_PORT = ":-1";

    private final Flags flags;

    ClusterFlags(Flags flags) {
        this.flags = flags;
    }

    ClusterOptions.Builder apply(ClusterOptions.Builder cluster) {
        String listen = flags.nonEmpty(CLUSTER);
        if (listen != null) {
            listen(cluster, listen);
        }
        String routes = flags.nonEmpty(ROUTES);
        if (routes != null) {
            if (!cluster.build().enabled()) {
                throw new ConfigException("solicited routes require cluster capabilities, e.g. --cluster");
            }
            cluster.routes(Arrays.stream(routes.split(","))
                    .map(String::strip)
                    .map(route -> url("--routes", route))
                    .toList());
        }
        String name = flags.nonEmpty(CLUSTER_NAME);
        if (name != null) {
            if (name.indexOf(' ') >= 0) {
                throw new ConfigException("cluster name cannot contain spaces");
            }
            cluster.name(name);
        }
        String advertise = flags.nonEmpty(CLUSTER_ADVERTISE);
        if (advertise != null) {
            cluster.advertise(advertise);
        }
        Boolean noAdvertise = flags.truth(NO_ADVERTISE);
        if (noAdvertise != null) {
            cluster.noAdvertise(noAdvertise);
        }
        Long retries = flags.number(CONNECT_RETRIES);
        return retries == null ? cluster : cluster.connectRetries(Keys.toInt(retries));
    }

    private static void listen(ClusterOptions.Builder cluster, String text) {
        boolean isRandom = text.endsWith(RANDOM_PORT);
        ServerUrl url = url("--cluster", isRandom ? text.substring(0, text.length() - RANDOM_PORT.length()) : text);
        if (!isRandom && url.port() == 0) {
            throw new ConfigException("--cluster \"" + url + "\" has no port: use nats://host:port");
        }
        cluster.host(url.host()).port(isRandom ? ListenOptions.RANDOM_PORT : url.port());
        if (url.login() != null) {
            cluster.login(url.login());
        }
    }

    private static ServerUrl url(String flag, String text) {
        try {
            return ServerUrl.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(flag + " \"" + text + "\" " + e.getMessage());
        }
    }
}
