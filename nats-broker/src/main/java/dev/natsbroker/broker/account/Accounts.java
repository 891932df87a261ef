package dev.natsbroker.broker.account;

import dev.natsbroker.broker.runtime.HeapBudget;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The accounts of a broker. Thread-safe; reads never block. */
public final class Accounts {
    private final Map<String, Account> byName = new ConcurrentHashMap<>();
    private final List<Consumer<Account>> listeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<Account>> removalListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<Account>> leafNodeListeners = new CopyOnWriteArrayList<>();
    private final List<Map<Account, ?>> tables = new CopyOnWriteArrayList<>();
    private final RetiredSubscriptions retired;
    private final HeapBudget heap;
    private final Account defaultAccount;
    private final @Nullable Account systemAccount;

    /** Creates the default account, and the system account if {@code systemName} is given. */
    public Accounts(@Nullable String systemName, HeapBudget heap) {
        this.heap = heap;
        this.retired = new RetiredSubscriptions(heap);
        defaultAccount = register(new Account(Account.DEFAULT_NAME, false, heap, byName::get));
        systemAccount = systemName == null ? null : register(new Account(systemName, true, heap, byName::get));
    }

    private Account register(Account account) {
        byName.put(account.name(), account);
        return account;
    }

    /** Returns the account with this name, creating it if necessary. */
    public Account require(String name) {
        Account known = byName.get(name);
        if (known != null) {
            return known;
        }
        Account added = byName.computeIfAbsent(name, missing -> new Account(missing, false, heap, byName::get));
        listeners.forEach(listener -> listener.accept(added));
        return added;
    }

    /** Calls {@code listener} for each account that is added from now on, at least once. */
    public void watch(Consumer<Account> listener) {
        listeners.add(listener);
    }

    /** Calls {@code listener} for each account that is removed from now on. */
    public void watchRemovals(Consumer<Account> listener) {
        removalListeners.add(listener);
    }

    /** Calls {@code listener}, on any thread, for each account that gains or loses a leaf node connection. */
    public void watchLeafNodes(Consumer<Account> listener) {
        leafNodeListeners.add(listener);
    }

    /** Notifies the listeners that {@code account} has gained or lost a leaf node connection. */
    public void leafNodesChanged(Account account) {
        leafNodeListeners.forEach(listener -> listener.accept(account));
    }

    /** The account with this name, or null. */
    public @Nullable Account find(String name) {
        return byName.get(name);
    }

    /** Removes an account that is no longer configured. */
    public void remove(String name) {
        Account removed = byName.remove(name);
        if (removed != null) {
            removed.markRemoved();
            tables.forEach(table -> table.remove(removed));
            removalListeners.forEach(listener -> listener.accept(removed));
        }
    }

    /** A new thread-safe map, which loses the entry of an account when that is removed. For owners that live as long as the broker. */
    public <V> Map<Account, V> newTable() {
        Map<Account, V> table = new ConcurrentHashMap<>();
        tables.add(table);
        return table;
    }

    /** The account of users without an account. */
    public Account defaultAccount() {
        return defaultAccount;
    }

    /** The system account, or null if it is disabled. */
    public @Nullable Account systemAccount() {
        return systemAccount;
    }

    /** All accounts, in no particular order. */
    public Collection<Account> all() {
        return byName.values();
    }

    /** {@code others}, followed by the names of all further accounts. */
    public Set<String> namesWith(Collection<String> others) {
        Set<String> names = new LinkedHashSet<>(others);
        names.addAll(byName.keySet());
        return names;
    }

    /** The subscriptions of all accounts that await their removal. */
    public RetiredSubscriptions retired() {
        return retired;
    }

    /** The broker's budget, which all accounts share. */
    public HeapBudget heap() {
        return heap;
    }
}
