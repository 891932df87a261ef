-- Messages that are committed and not yet published.
CREATE TABLE IF NOT EXISTS nats_outbox (
    id           BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    key_hash     BIGINT NOT NULL,
    ordering_key VARCHAR(255) NOT NULL,
    subject      VARCHAR NOT NULL,
    headers      VARCHAR NOT NULL,
    payload      VARBINARY NOT NULL,
    bytes        INTEGER NOT NULL,
    created_at   TIMESTAMP WITH TIME ZONE NOT NULL,
    attempts     INTEGER DEFAULT 0 NOT NULL,
    retry_at     TIMESTAMP WITH TIME ZONE,
    parked_at    TIMESTAMP WITH TIME ZONE,
    reason       VARCHAR(255)
);
CREATE INDEX IF NOT EXISTS nats_outbox_key ON nats_outbox (key_hash, id);

-- The instance that publishes them at the moment.
CREATE TABLE IF NOT EXISTS nats_outbox_lease (
    id           INTEGER PRIMARY KEY,
    holder       VARCHAR(36),
    expires_at   TIMESTAMP WITH TIME ZONE NOT NULL
);

-- Messages that listeners have handled. The id is a digest of consumer and message id.
CREATE TABLE IF NOT EXISTS nats_inbox (
    id           BINARY(32) PRIMARY KEY,
    consumer     VARCHAR(255) NOT NULL,
    message_id   VARCHAR(255) NOT NULL,
    created_at   TIMESTAMP WITH TIME ZONE NOT NULL
);
CREATE INDEX IF NOT EXISTS nats_inbox_age ON nats_inbox (created_at);
