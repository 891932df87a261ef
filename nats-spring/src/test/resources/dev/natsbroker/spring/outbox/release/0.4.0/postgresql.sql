-- Written by TableRecorder. Never adapt it to a later release.

-- Messages that are committed and not yet published.
CREATE TABLE IF NOT EXISTS nats_outbox (
    id           BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    key_hash     BIGINT NOT NULL,
    ordering_key VARCHAR(255) NOT NULL,
    subject      TEXT NOT NULL,
    headers      TEXT NOT NULL,
    payload      BYTEA NOT NULL,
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
    id           BYTEA PRIMARY KEY,
    consumer     VARCHAR(255) NOT NULL,
    message_id   VARCHAR(255) NOT NULL,
    created_at   TIMESTAMP WITH TIME ZONE NOT NULL
);
CREATE INDEX IF NOT EXISTS nats_inbox_age ON nats_inbox (created_at);

INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (2, 5301121648421453870, 'ann', 'small.ann.large', 'Customer:ann
Nats-Msg-Id:fbda6a51-4e0e-4fb6-84d0-43b90526367a
', decode('000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff', 'hex'), 318, '2026-12-30 04:50:24.862514+00', 1, NULL, '2026-12-30 04:50:25.013931+00', 'message size exceeds maximum allowed (err_code 10054)');
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (3, -9100024591961372966, 'bob', 'small.bob.large', 'Customer:bob
Nats-Msg-Id:ad96c032-da38-4891-992c-e27a0e32c9dd
', decode('000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff', 'hex'), 318, '2026-12-30 04:50:24.866985+00', 1, NULL, '2026-12-30 04:50:25.014087+00', 'message size exceeds maximum allowed (err_code 10054)');
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (4, 5301121648421453870, 'ann', 'small.ann.next', 'Nats-Msg-Id:dffe9e27-9406-48dc-b91f-5bbc2575d101
', decode('616e6e', 'hex'), 52, '2026-12-30 04:50:24.871335+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (5, -9100024591961372966, 'bob', 'small.bob.next', 'Nats-Msg-Id:7606e1fe-5efb-45e0-88b7-54dfc69bc9ff
', decode('626f62', 'hex'), 52, '2026-12-30 04:50:24.882828+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (6, -2230558459804236368, 'late.first', 'late.first', 'Nats-Msg-Id:6d5b3426-3a2b-47bb-8580-c03d77ef2374
', decode('6c617465', 'hex'), 53, '2026-12-30 04:50:24.88632+00', 1, '2026-12-30 04:50:25.249839+00', NULL, 'no stream has this subject, the stream has no leader, or the connection was lost');
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (7, -5379309918732873542, 'Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köl', 'out.waiting.text', 'Nats-Msg-Id:324036f3-52b4-4946-ac56-e3c4c0a68125
', decode('697427732073c3bcc39f3b202d2d20f09f9880', 'hex'), 68, '2026-12-30 04:50:25.081712+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (8, -5379309918732873542, 'Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köl', 'out.waiting.binary', 'Nats-Msg-Id:my own id
', decode('000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff', 'hex'), 278, '2026-12-30 04:50:25.085409+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (9, -5379309918732873542, 'Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köl', 'out.waiting.empty', 'Empty:
lower-case:x
Many:a:b
Many:it''s
Many:a:b
Nats-Msg-Id:fd3e0e4c-4add-4d80-bac3-c3416b99ab35
', decode('', 'hex'), 97, '2026-12-30 04:50:25.086595+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (10, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:b6bd5f1f-af9a-443f-9614-bc9f0efa221b
', decode('776974686f757420616e206964', 'hex'), 86, '2026-12-30 04:50:25.322053+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (11, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:ae7335c2-b5f3-48a9-9c31-e4a1ff61a1c2
', decode('7769746820616e206964', 'hex'), 83, '2026-12-30 04:50:25.349737+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (12, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:bd7f6bf2-6011-4b8c-960e-428e8749fbb6
', decode('776974682061206c6f6e67206964', 'hex'), 87, '2026-12-30 04:50:25.366445+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (13, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:76c0e0f5-13f5-4193-8af5-21634093ca3f
', decode('726573756c74206f6620302e332e30', 'hex'), 88, '2026-12-30 04:50:25.393549+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (14, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:2a922b7c-c7bc-4fce-b1d9-c745e5a415bc
', decode('726573756c74207769746820612074696d65', 'hex'), 91, '2026-12-30 04:50:25.415045+00', 0, NULL, NULL, NULL);

INSERT INTO nats_outbox_lease (id, holder, expires_at) VALUES (1, NULL, '2026-12-30 05:50:24.9258+00');

INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (decode('204c923ce05a3c8ee12576bfb2760e5cf7736ef34cf0de3f48243eec870d2a28', 'hex'), 'IN.billing', 'id:order-1', '2026-12-30 04:50:25.341756+00');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (decode('28cf1a8ba0feb5b5a2a82870e1422e29e58b95789f5bf837d298a158e943fb42', 'hex'), 'IN.billing', 'id:SHOP.checkout.17.0@b8a8ed10477e739aa4100b0c8bbe838a', '2026-12-30 04:50:25.387416+00');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (decode('308e38e5c1b4a1bde8c0796f18f09cebf36464853b30d0d99c82aa8c459cc8bd', 'hex'), 'IN.billing', 'id:SHOP.checkout.18.0@1767225600000000000', '2026-12-30 04:50:25.40996+00');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (decode('5af788993f1ec6d3a313b186103b04b48ca26136bf46b31bb547cd945c8bbaf3', 'hex'), 'IN.billing', 'at:1@1767225600000000000', '2026-12-30 04:50:25.318729+00');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (decode('fc498466259f9f03dd5696d7aa822a836a7bea2df850d6beb0c3892d487bae96', 'hex'), 'IN.billing', 'id:xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx', '2026-12-30 04:50:25.364263+00');

ALTER TABLE nats_outbox ALTER COLUMN id RESTART WITH 15;
