package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.ImportOptions;
import java.util.List;
import java.util.Map;

/**
 * What the JWT of an account says, regardless of other accounts. Immutable.
 *
 * @param options with the exports and imports as they were signed
 * @param activations the verified activation tokens of its imports, by their texts
 * @param changesAt when it has to be read again even though its JWT is the same, in seconds since 1970; 0 for never
 */
record SignedAccount(TrustedAccount trusted, AccountOptions options, Map<String, Token> activations, long changesAt) {
    String key() {
        return trusted.key();
    }

    /** The accounts that its imports name, which need not exist. */
    List<String> exporters() {
        return options.imports().stream().map(ImportOptions::account).distinct().toList();
    }
}
