package dev.natsbroker.autoconfigure.transactions;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsOutboxAutoConfiguration;
import jakarta.persistence.EntityManagerFactory;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Profile;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/** An application with an outbox, three transaction managers, and all of Spring's proxies. The profile {@code jpa} makes JPA's the primary one. */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration({JacksonAutoConfiguration.class, NatsAutoConfiguration.class, NatsOutboxAutoConfiguration.class
})
@EnableTransactionManagement(proxyTargetClass = true)
@EnableAsync(proxyTargetClass = true)
@EnableCaching(proxyTargetClass = true)
@EnableResilientMethods(proxyTargetClass = true)
@Import(Constructs.EventListeners.class)
class ShopApplication {

    @Bean
    FailingCommits dataSource() {
        return new FailingCommits();
    }

    @Bean
    @Profile("jpa")
    LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(dataSource);
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(PersistenceManagedTypes.of(Shop.Effect.class.getName()));
        return factory;
    }

    @Bean
    @Primary
    PlatformTransactionManager transactionManager(DataSource dataSource, ObjectProvider<EntityManagerFactory> jpa) {
        EntityManagerFactory factory = jpa.getIfAvailable();
        return factory == null ? new JdbcTransactionManager(dataSource) : new JpaTransactionManager(factory);
    }

    @Bean
    JdbcTransactionManager second(DataSource dataSource) {
        return new JdbcTransactionManager(dataSource);
    }

    @Bean
    JdbcTransactionManager foreign() {
        return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    }

    @Bean
    ExecutorService taskExecutor() {
        return Executors.newSingleThreadExecutor();
    }

    @Bean
    CacheManager cacheManager() {
        return new ConcurrentMapCacheManager();
    }

    @Bean
    Shop shop(FailingCommits database, ObjectProvider<EntityManagerFactory> jpa) {
        return new Shop(database, jpa.getIfAvailable());
    }
}
