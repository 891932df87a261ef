package dev.natsbroker.spring.transaction;

import java.util.ArrayList;
import java.util.List;
import org.apiguardian.api.API;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Reports whether the calling thread's transaction commits. Also loads without spring-tx, and then knows no transactions.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class TransactionOutcomes {
    static final boolean SPRING_TX = ClassUtils.isPresent(
            "org.springframework.transaction.TransactionManager", TransactionOutcomes.class.getClassLoader());

    /** Gets the outcome of a transaction. */
    @FunctionalInterface
    public interface Callback {
        /** @param committed false also if the outcome is unknown */
        void completed(boolean committed);
    }

    private TransactionOutcomes() {}

    /** Whether the calling thread is in a transaction that has not completed. */
    public static boolean isActive() {
        return SPRING_TX && Completion.isPossible();
    }

    /** Reports whether what is done at this point of the {@linkplain #isActive active} transaction has committed. */
    public static void onCompletion(Callback callback) {
        Completion.register(callback);
    }

    /** Owned by the transaction's thread. */
    private static final class Completion implements TransactionSynchronization {
        private final Callback callback;
        private final List<Object> laterSavepoints = new ArrayList<>();
        private boolean isUndone;

        private Completion(Callback callback) {
            this.callback = callback;
        }

        static boolean isPossible() {
            return TransactionSynchronizationManager.isActualTransactionActive()
                    && TransactionSynchronizationManager.isSynchronizationActive();
        }

        static void register(Callback callback) {
            TransactionSynchronizationManager.registerSynchronization(new Completion(callback));
        }

        @Override
        public void savepoint(Object savepoint) {
            laterSavepoints.add(savepoint);
        }

        @Override
        public void savepointRollback(Object savepoint) {
            if (!isUndone && !laterSavepoints.contains(savepoint)) {
                isUndone = true;
                callback.completed(false);
            }
        }

        @Override
        public void afterCompletion(int status) {
            if (!isUndone) {
                callback.completed(status == STATUS_COMMITTED);
            }
        }
    }
}
