package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.AccountOptions;
import java.util.HexFormat;
import java.util.List;
import org.pcollections.TreePMap;

/**
 * The usable accounts by key, with the intermediate results that let {@link AccountSet} change some without looking at the others. Immutable.
 *
 * @param approved for each signed export of an account, the sorted keys of the accounts that have a valid activation
 * @param offered the options with the exports that are in effect, and still with all imports
 * @param options the options that are in effect
 * @param byTime the accounts that time changes, the earliest first
 */
record LoadedAccounts(
        TreePMap<String, TrustedAccount> trusted,
        TreePMap<String, SignedAccount> signed,
        TreePMap<String, List<List<String>>> approved,
        TreePMap<String, AccountOptions> offered,
        TreePMap<String, AccountOptions> options,
        TreePMap<String, SignedAccount> byTime,
        ImportGraph imports) {
    static final LoadedAccounts NONE = new LoadedAccounts(
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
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
