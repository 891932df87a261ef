package dev.natsbroker.spring.transaction;

import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientException;
import java.util.Arrays;
import java.util.function.Predicate;
import org.apiguardian.api.API;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.dao.RecoverableDataAccessException;
import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionTimedOutException;

/**
 * Classifies an exception by its causes. Also loads without spring-tx.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class DatabaseFailures {
    private DatabaseFailures() {}

    /** Whether the database has ended the transaction in favor of another: a serialization failure or a deadlock. */
    static boolean isConflict(Throwable failure) {
        return anyCause(failure, cause -> hasState(cause, "40001", "40P01"));
    }

    /** Whether PostgreSQL has refused a statement because an earlier one has aborted the transaction. */
    static boolean followsCaughtError(Throwable failure) {
        return anyCause(failure, cause -> hasState(cause, "25P02"));
    }

    /** Whether the database is unreachable, overloaded or too slow, whatever the data. */
    public static boolean isOutage(Throwable failure) {
        return anyCause(
                failure,
                cause -> cause instanceof SQLTransientException
                        || cause instanceof SQLRecoverableException
                        || hasState(cause, "08", "53", "57")
                        || (TransactionOutcomes.SPRING_TX && Translated.isOutage(cause)));
    }

    /** Whether the database has rejected a value or a row. */
    public static boolean isBadData(Throwable failure) {
        return anyCause(
                failure,
                cause -> hasState(cause, "22", "23") || (TransactionOutcomes.SPRING_TX && Translated.isBadData(cause)));
    }

    private static boolean hasState(Throwable failure, String... prefixes) {
        String state = failure instanceof SQLException sql ? sql.getSQLState() : null;
        return state != null && Arrays.stream(prefixes).anyMatch(state::startsWith);
    }

    static boolean anyCause(Throwable failure, Predicate<Throwable> test) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (test.test(cause)) {
                return true;
            }
        }
        return false;
    }

    /** Separate class, so that the outer class loads without spring-tx. */
    private static final class Translated {
        static boolean isOutage(Throwable failure) {
            return failure instanceof CannotCreateTransactionException
                    || failure instanceof TransactionTimedOutException
                    || failure instanceof DataAccessResourceFailureException
                    || failure instanceof TransientDataAccessResourceException
                    || failure instanceof RecoverableDataAccessException
                    || failure instanceof QueryTimeoutException
                    || failure instanceof PessimisticLockingFailureException;
        }

        static boolean isBadData(Throwable failure) {
            return failure instanceof DataIntegrityViolationException;
        }
    }
}
