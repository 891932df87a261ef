package dev.natsbroker.samples.orderprocessing;

import org.springframework.stereotype.Component;

/** An unreliable bank: payments of some customers succeed only after retries, and those of others never do. */
@Component
class Bank {
    /**
     * Collects the payment for an order.
     *
     * @param attempt the number of this attempt, from 1
     */
    void collect(Order order, long attempt) {
        switch (order.customer()) {
            case "nobody" -> throw new UnknownCustomerException("The bank knows no customer " + order.customer());
            case "late" -> requireAttempt(3, attempt);
            case "broke" -> requireAttempt(Long.MAX_VALUE, attempt);
            default -> {}
        }
    }

    private static void requireAttempt(long wanted, long attempt) {
        if (attempt < wanted) {
            throw new IllegalStateException("The bank is busy");
        }
    }

    /** A non-retryable failure. */
    static final class UnknownCustomerException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UnknownCustomerException(String message) {
            super(message);
        }
    }
}
