-- Written by TableRecorder. Never adapt it to a later release.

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

INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (2, 5301121648421453870, 'ann', 'small.ann.large', 'Customer:ann
Nats-Msg-Id:be252358-8fa4-4177-8c14-57d26dd60075
', X'000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff', 318, '2026-12-30 04:50:18.575516+00', 1, NULL, '2026-12-30 04:50:18.872209+00', 'message size exceeds maximum allowed (err_code 10054)');
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (3, -9100024591961372966, 'bob', 'small.bob.large', 'Customer:bob
Nats-Msg-Id:ea82d823-cae3-4041-8537-502255a9bc71
', X'000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff', 318, '2026-12-30 04:50:18.58159+00', 1, NULL, '2026-12-30 04:50:18.872209+00', 'message size exceeds maximum allowed (err_code 10054)');
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (4, 5301121648421453870, 'ann', 'small.ann.next', 'Nats-Msg-Id:b99fa4ad-5e80-4b99-86ce-03847ac2b360
', X'616e6e', 52, '2026-12-30 04:50:18.589774+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (5, -9100024591961372966, 'bob', 'small.bob.next', 'Nats-Msg-Id:039253cf-9876-4aea-b512-8a7fcd17f165
', X'626f62', 52, '2026-12-30 04:50:18.591625+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (6, -2230558459804236368, 'late.first', 'late.first', 'Nats-Msg-Id:e3984144-fc3e-4267-89bf-08477977c7cb
', X'6c617465', 53, '2026-12-30 04:50:18.605018+00', 1, '2026-12-30 04:50:19.105078+00', NULL, 'no stream has this subject, the stream has no leader, or the connection was lost');
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (7, -5379309918732873542, 'Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köl', 'out.waiting.text', 'Nats-Msg-Id:1778d049-51ca-4cf7-bef7-d15a56f4af4f
', X'697427732073c3bcc39f3b202d2d20f09f9880', 68, '2026-12-30 04:50:18.937753+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (8, -5379309918732873542, 'Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köl', 'out.waiting.binary', 'Nats-Msg-Id:my own id
', X'000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff', 278, '2026-12-30 04:50:18.937753+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (9, -5379309918732873542, 'Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köl', 'out.waiting.empty', 'Empty:
lower-case:x
Many:a:b
Many:it''s
Many:a:b
Nats-Msg-Id:1aedf726-f90c-432d-8690-7802f313cf85
', X'', 97, '2026-12-30 04:50:18.937753+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (10, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:224a5084-c214-467b-b7f8-90374e0e91d5
', X'776974686f757420616e206964', 86, '2026-12-30 04:50:21.651023+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (11, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:3b4d11e0-d5e8-4e7d-a1b2-f18f77017e7d
', X'7769746820616e206964', 83, '2026-12-30 04:50:21.709859+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (12, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:60fbf954-4278-491f-9421-906f2e0ddc9f
', X'776974682061206c6f6e67206964', 87, '2026-12-30 04:50:21.74815+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (13, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:2abbabb9-adcf-4b0e-8057-488a773c8dcc
', X'726573756c74206f6620302e332e30', 88, '2026-12-30 04:50:21.780537+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (14, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:3c69b786-b125-4b18-868a-667c692bfd75
', X'726573756c74207769746820612074696d65', 91, '2026-12-30 04:50:21.834455+00', 0, NULL, NULL, NULL);

INSERT INTO nats_outbox_lease (id, holder, expires_at) VALUES (1, NULL, '2026-12-30 05:50:18.763071+00');

INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'204c923ce05a3c8ee12576bfb2760e5cf7736ef34cf0de3f48243eec870d2a28', 'IN.billing', 'id:order-1', '2026-12-30 04:50:21.709859+00');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'28cf1a8ba0feb5b5a2a82870e1422e29e58b95789f5bf837d298a158e943fb42', 'IN.billing', 'id:SHOP.checkout.17.0@b8a8ed10477e739aa4100b0c8bbe838a', '2026-12-30 04:50:21.780537+00');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'308e38e5c1b4a1bde8c0796f18f09cebf36464853b30d0d99c82aa8c459cc8bd', 'IN.billing', 'id:SHOP.checkout.18.0@1767225600000000000', '2026-12-30 04:50:21.834455+00');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'5af788993f1ec6d3a313b186103b04b48ca26136bf46b31bb547cd945c8bbaf3', 'IN.billing', 'at:1@1767225600000000000', '2026-12-30 04:50:21.651023+00');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'fc498466259f9f03dd5696d7aa822a836a7bea2df850d6beb0c3892d487bae96', 'IN.billing', 'id:xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx', '2026-12-30 04:50:21.74815+00');

ALTER TABLE nats_outbox ALTER COLUMN id RESTART WITH 15;
