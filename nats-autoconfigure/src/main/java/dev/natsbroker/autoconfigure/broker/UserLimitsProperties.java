package dev.natsbroker.autoconfigure.broker;

import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Rate limits of a user.
 *
 * @param msgsPerSecond Messages that all its connections together may publish per second. No limit by default.
 * @param bytesPerSecond Headers and payload that all its connections together may publish per second. No limit by default.
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record UserLimitsProperties(
        @DefaultValue("-1") long msgsPerSecond, @Nullable DataSize bytesPerSecond) {}
