package dev.natsbroker.spring.transaction;

import org.apiguardian.api.API;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * The part of an inbox that records in a transaction which a listener method's {@code @Transactional} has begun. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public interface JoiningInbox {
    /** Runs {@code work} in the calling thread's transaction, and leaves its completion to the caller. */
    void inCurrentTransaction(Inbox.Work work) throws Exception;

    /** Returns false if the transactions of {@code manager} are known not to include the inbox's database. */
    boolean canJoin(PlatformTransactionManager manager);

    /** Whether the application has named tenants, among whose databases its DataSource chooses. */
    boolean hasTenants();

    /** Whether the DataSource is known to choose among databases, if only between a primary and its replicas. */
    boolean isRouted();
}
