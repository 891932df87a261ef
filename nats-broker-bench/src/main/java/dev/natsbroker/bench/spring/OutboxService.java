package dev.natsbroker.bench.spring;

import com.zaxxer.hikari.HikariDataSource;
import javax.sql.DataSource;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with a database and an outbox. */
@EnableAutoConfiguration
final class OutboxService {
    static SpringApplicationBuilder of(String servers, String database, Class<?>... beans) {
        return new SpringApplicationBuilder(OutboxService.class)
                .sources(beans)
                .bannerMode(Banner.Mode.OFF)
                .properties(
                        "nats.servers=" + servers,
                        "database=" + database,
                        "nats.outbox.enabled=true",
                        "nats.outbox.initialize-schema=always",
                        "logging.level.root=warn");
    }

    @Bean
    HikariDataSource dataSource(Environment environment) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(environment.getRequiredProperty("database"));
        pool.setMinimumIdle(2);
        return pool;
    }

    @Bean
    JdbcTemplate jdbcTemplate(DataSource dataSource) {
        return new JdbcTemplate(dataSource);
    }

    @Bean
    JdbcTransactionManager transactionManager(DataSource dataSource) {
        return new JdbcTransactionManager(dataSource);
    }

    @Bean
    TransactionTemplate transactionTemplate(JdbcTransactionManager manager) {
        return new TransactionTemplate(manager);
    }
}
