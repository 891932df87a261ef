package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.runtime.PersistentMap;
import java.util.HexFormat;
import java.util.List;

/**
 * The usable accounts by key, with the intermediate results that let {@link AccountSet} change some without looking at the others. Immutable.
 *
 * @param approved for each signed export of an account, the sorted keys of the accounts that have a valid activation
 * @param offered the options with the exports that are in effect, and still with all imports
 * @param options the options that are in effect
 * @param byTime the accounts that time changes, the earliest first
 */
record LoadedAccounts(
        PersistentMap<TrustedAccount> trusted,
        PersistentMap<SignedAccount> signed,
        PersistentMap<List<List<String>>> approved,
        PersistentMap<AccountOptions> offered,
        PersistentMap<AccountOptions> options,
        PersistentMap<SignedAccount> byTime,
        ImportGraph imports) {
    static final LoadedAccounts NONE = new LoadedAccounts(
            PersistentMap.empty(),
            PersistentMap.empty(),
            PersistentMap.empty(),
            PersistentMap.empty(),
            PersistentMap.empty(),
            PersistentMap.empty(),
            ImportGraph.EMPTY);

    /** Sorts by time, since the number has a fixed width. */
    static String timeKeyOf(SignedAccount account) {
        return HexFormat.of().toHexDigits(Math.max(0, account.changesAt())) + account.key();
    }

    /** When the options change even though no JWT does, in seconds since 1970; 0 for never. */
    long changesAt() {
        return byTime.isEmpty() ? 0 : byTime.values().iterator().next().changesAt();
    }

    /** The accounts that time has changed. */
    List<SignedAccount> dueAt(long seconds) {
        return byTime.values().stream()
                .takeWhile(account -> account.changesAt() <= seconds)
                .toList();
    }
}
