package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.auth.CurveKey;
import dev.natsbroker.broker.auth.LoginChecks;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of auth callouts.
 *
 * @param key its key, with the seed
 * @param xkey its curve key, for services that want requests encrypted
 * @param name its name
 * @param version the nats-server version that it is compatible with
 * @param cluster the name of its cluster; null if it is standalone
 * @param requests sends the requests to the services
 * @param checks signs, and checks signatures and passwords
 * @param afterReload queues the requests for connected peers, across all ports and reloads
 */
public record CalloutServer(
        NKey key,
        CurveKey xkey,
        String name,
        String version,
        Supplier<@Nullable String> cluster,
        ServiceRequests requests,
        BrokerClock clock,
        RandomGenerator random,
        LoginChecks checks,
        CalloutQueue afterReload) {}
