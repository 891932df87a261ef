package dev.natsbroker.broker.system;

import dev.natsbroker.broker.jwt.AccountRegistry;
import dev.natsbroker.broker.jwt.TrustedOperators;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes that operators can make through system requests.
 *
 * @param reload reads the configuration again, and fails with the reason if that cannot be used; null if there is none to read
 * @param accounts the accounts of operator mode that may change; null if there are none
 * @param operators those in effect; only if there are accounts
 */
public record Administration(
        @Nullable Runnable reload, @Nullable AccountRegistry accounts, Supplier<TrustedOperators> operators) {}
