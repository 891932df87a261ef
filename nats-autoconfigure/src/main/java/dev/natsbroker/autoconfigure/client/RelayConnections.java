package dev.natsbroker.autoconfigure.client;

import com.zaxxer.hikari.HikariDataSource;
import io.r2dbc.spi.ConnectionFactory;
import io.r2dbc.spi.ConnectionFactoryOptions;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.r2dbc.OptionsCapableConnectionFactory;
import org.springframework.boot.r2dbc.autoconfigure.R2dbcConnectionDetails;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.util.ClassUtils;

/** Makes the relay's pool of JDBC connections in an application that has only R2DBC. */
final class RelayConnections {
    /** For the relay, and for meters and health beside it. */
    private static final int POOL_SIZE = 3;

    private RelayConnections() {}

    /** Returns a pool that connects at its first use. */
    static RelayAccess pool(BeanFactory beans, Environment environment) {
        Binder binder = Binder.get(environment);
        JdbcLogin login = loginOf(beans, binder);
        HikariDataSource pool = new HikariDataSource();
        pool.setPoolName("nats-outbox");
        pool.setMaximumPoolSize(POOL_SIZE);
        pool.setMinimumIdle(1);
        pool.setJdbcUrl(login.url());
        pool.setUsername(login.user());
        pool.setPassword(login.password());
        pool.setDriverClassName(
                binder.bind("spring.datasource.driver-class-name", String.class).orElseGet(login::driver));
        binder.bind("spring.datasource.hikari", Bindable.ofInstance(pool));
        return new RelayAccess(pool, new JdbcTransactionManager(pool), pool);
    }

    private static JdbcLogin loginOf(BeanFactory beans, Binder binder) {
        JdbcConnectionDetails details =
                beans.getBeanProvider(JdbcConnectionDetails.class).getIfUnique();
        if (details != null) {
            return new JdbcLogin(details.getJdbcUrl(), details.getUsername(), details.getPassword());
        }
        String url = text(binder, "spring.datasource.url");
        String user = text(binder, "spring.datasource.username");
        String password = text(binder, "spring.datasource.password");
        if (url != null) {
            return new JdbcLogin(url, user, password);
        }
        JdbcLogin derived = JdbcLogin.of(r2dbcOptions(beans));
        return user == null ? derived : new JdbcLogin(derived.url(), user, password);
    }

    private static @Nullable String text(Binder binder, String property) {
        return binder.bind(property, String.class).orElse(null);
    }

    private static ConnectionFactoryOptions r2dbcOptions(BeanFactory beans) {
        if (ClassUtils.isPresent(
                "org.springframework.boot.r2dbc.OptionsCapableConnectionFactory",
                RelayConnections.class.getClassLoader())) {
            OptionsCapableConnectionFactory factory =
                    OptionsCapableConnectionFactory.unwrapFrom(beans.getBean(ConnectionFactory.class));
            if (factory != null) {
                return factory.getOptions();
            }
            R2dbcConnectionDetails details =
                    beans.getBeanProvider(R2dbcConnectionDetails.class).getIfUnique();
            if (details != null) {
                return details.getConnectionFactoryOptions();
            }
        }
        throw JdbcLogin.notDerived("the ConnectionFactory does not tell its settings");
    }
}
