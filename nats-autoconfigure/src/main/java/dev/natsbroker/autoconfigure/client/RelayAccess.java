package dev.natsbroker.autoconfigure.client;

import java.io.Closeable;
import java.io.IOException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * How the relay reaches the database in an application whose transactions are those of R2DBC. The parts are no beans, because those would switch
 * on other auto-configuration, and make {@code @Transactional} ambiguous.
 *
 * @param ownPool what to close at the end; null if the DataSource is the application's
 */
record RelayAccess(
        DataSource dataSource,
        PlatformTransactionManager transactionManager,
        @Nullable Closeable ownPool) implements Closeable {

    @Override
    public void close() throws IOException {
        if (ownPool != null) {
            ownPool.close();
        }
    }
}
