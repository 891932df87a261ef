-- Messages that are committed and not yet published. All times are UTC.
CREATE TABLE IF NOT EXISTS nats_outbox (
    id           BIGINT AUTO_INCREMENT PRIMARY KEY,
    key_hash     BIGINT NOT NULL,
    ordering_key VARCHAR(255) NOT NULL,
    subject      MEDIUMTEXT NOT NULL,
    headers      MEDIUMTEXT NOT NULL,
    payload      LONGBLOB NOT NULL,
    bytes        INTEGER NOT NULL,
    created_at   DATETIME(3) NOT NULL,
    attempts     INTEGER DEFAULT 0 NOT NULL,
    retry_at     DATETIME(3),
    parked_at    DATETIME(3),
    reason       VARCHAR(255),
    INDEX nats_outbox_key (key_hash, id)
) ENGINE = InnoDB CHARACTER SET utf8mb4;

-- The instance that publishes them at the moment.
CREATE TABLE IF NOT EXISTS nats_outbox_lease (
    id           INTEGER PRIMARY KEY,
    holder       VARCHAR(36),
    expires_at   DATETIME(3) NOT NULL
) ENGINE = InnoDB CHARACTER SET utf8mb4;

-- Messages that listeners have handled. The id is a digest of consumer and message id.
CREATE TABLE IF NOT EXISTS nats_inbox (
    id           BINARY(32) PRIMARY KEY,
    consumer     VARCHAR(255) NOT NULL,
    message_id   VARCHAR(255) NOT NULL,
    created_at   DATETIME(3) NOT NULL,
    INDEX nats_inbox_age (created_at)
) ENGINE = InnoDB CHARACTER SET utf8mb4;
