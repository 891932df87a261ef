package dev.natsbroker.broker.jwt;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Accounts that were looked up or preloaded. Updates may replace their JWTs with newer ones, but cannot add accounts. */
public final class ResolvedAccounts implements AccountRegistry {
    private final AccountResolver finder;
    private final boolean isCache;

    /** @param isCache whether operators see the server as a cache of others */
    public ResolvedAccounts(AccountResolver finder, boolean isCache) {
        this.finder = finder;
        this.isCache = isCache;
    }

    @Override
    public List<String> requests() {
        return isCache
                ? List.of("CLAIMS.UPDATE", "CLAIMS.LIST", "CLAIMS.DELETE", "ACCOUNT.*.CLAIMS.UPDATE")
                : List.of("ACCOUNT.*.CLAIMS.UPDATE");
    }

    @Override
    public SortedMap<String, String> all() {
        SortedMap<String, String> all = new TreeMap<>(finder.found());
        all.keySet().removeIf(account -> !finder.isCached(account));
        return all;
    }

    @Override
    public Update update(@Nullable String account, String text) {
        Token token = Token.readAccount(account, text, verified -> true);
        boolean isKnown = finder.update(token, text.strip());
        String known = isCache ? "jwt updated cache" : "jwt updated";
        String unknown = isCache ? "jwt update cache skipped" : "jwt update skipped";
        return new Update(token.subject(), isKnown ? known : unknown);
    }

    @Override
    public int delete(Deletion deletion) {
        return finder.forget(deletion);
    }
}
