package dev.natsbroker.app;

import java.util.regex.Pattern;

/**
 * The variables that Kubernetes and Docker set in every container for each service of its network. For a service named {@code nats-broker} one
 * of them is {@code NATS_BROKER_PORT=tcp://10.0.0.5:4222}, which is not a setting of this server.
 */
final class ServiceLinks {
    private static final Pattern ADDRESS = Pattern.compile("(tcp|udp|sctp)://.*");
    private static final Pattern NAME =
            Pattern.compile(".*_SERVICE_(HOST|PORT(_.*)?)|.*_PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?");

    private ServiceLinks() {}

    static boolean isServiceLink(String variable, String value) {
        return NAME.matcher(variable).matches()
                || variable.endsWith("_PORT") && ADDRESS.matcher(value).matches();
    }
}
