package dev.natsbroker.spring.outbox.table;

import org.springframework.jdbc.core.JdbcTemplate;

/** The calling thread's transaction: its statements, and the tables of the database that it runs in. */
public record Joined(JdbcTemplate jdbc, Tables tables) {}
