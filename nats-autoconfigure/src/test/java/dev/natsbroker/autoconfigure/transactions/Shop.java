package dev.natsbroker.autoconfigure.transactions;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The application's work: each attempt at an order is announced, and has a row as its effect. The order {@code bad} meets the outcome. */
final class Shop {

    enum Outcome {
        SUCCESS,
        EXCEPTION,
        FAILED_COMMIT
    }

    @Entity
    @Table(name = "effects")
    static class Effect {
        @Id
        String attempt = "";
    }

    private final FailingCommits database;
    private final JdbcTemplate jdbc;
    private final @Nullable EntityManagerFactory jpa;
    private final AtomicInteger numbers = new AtomicInteger();
    private final List<String> attempts = new CopyOnWriteArrayList<>();
    private volatile Outcome outcome = Outcome.SUCCESS;

    Shop(FailingCommits database, @Nullable EntityManagerFactory jpa) {
        this.database = database;
        this.jdbc = new JdbcTemplate(database);
        this.jpa = jpa;
        jdbc.execute("CREATE TABLE effects (attempt VARCHAR(20) PRIMARY KEY)");
    }

    void reset(Outcome next) {
        outcome = next;
        attempts.clear();
        jdbc.update("DELETE FROM effects");
    }

    void place(List<String> orders, Consumer<String> announce) {
        for (String order : orders) {
            String attempt = order + "#" + numbers.incrementAndGet();
            announce.accept(attempt);
            attempts.add(attempt);
            write(attempt);
        }
        if (orders.contains("bad") && outcome == Outcome.EXCEPTION) {
            throw new IllegalStateException("The order is bad");
        }
        if (orders.contains("bad") && outcome == Outcome.FAILED_COMMIT) {
            database.failCurrentTransaction();
        }
    }

    private void write(String attempt) {
        if (jpa != null && TransactionSynchronizationManager.getResource(jpa) instanceof EntityManagerHolder holder) {
            Effect effect = new Effect();
            effect.attempt = attempt;
            holder.getEntityManager().persist(effect);
        } else {
            jdbc.update("INSERT INTO effects VALUES (?)", attempt);
        }
    }

    List<String> attempts() {
        return List.copyOf(attempts);
    }

    List<String> effects() {
        return jdbc.query("SELECT attempt FROM effects", (row, number) -> row.getString(1));
    }
}
