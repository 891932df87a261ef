-- Written by TableRecorder. Never adapt it to a later release.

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

INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) VALUES (2, 5301121648421453870, 'ann', 'small.ann.large', 'Customer:ann
Nats-Msg-Id:159e9de0-a776-4730-9c42-84c818b24d97
', X'000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff', 318, '2026-12-30T04:50:27.392', 1, NULL, '2026-12-30T04:50:27.497', 'message size exceeds maximum allowed (err_code 10054)');
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) VALUES (3, -9100024591961372966, 'bob', 'small.bob.large', 'Customer:bob
Nats-Msg-Id:117aa3f9-74ed-4cf2-8998-02c9a709c700
', X'000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff', 318, '2026-12-30T04:50:27.394', 1, NULL, '2026-12-30T04:50:27.497', 'message size exceeds maximum allowed (err_code 10054)');
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) VALUES (4, 5301121648421453870, 'ann', 'small.ann.next', 'Nats-Msg-Id:ef133126-baff-4b9f-b866-954f32024de6
', X'616e6e', 52, '2026-12-30T04:50:27.395', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) VALUES (5, -9100024591961372966, 'bob', 'small.bob.next', 'Nats-Msg-Id:8bd7863e-0983-438c-82d7-270f1fe74c9c
', X'626f62', 52, '2026-12-30T04:50:27.402', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) VALUES (6, -2230558459804236368, 'late.first', 'late.first', 'Nats-Msg-Id:aa74a041-8e2b-48ef-bfe5-3c3bdb2dff27
', X'6c617465', 53, '2026-12-30T04:50:27.406', 1, '2026-12-30T04:50:27.734', NULL, 'no stream has this subject, the stream has no leader, or the connection was lost');
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) VALUES (7, -5379309918732873542, 'Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köl', 'out.waiting.text', 'Nats-Msg-Id:37cb356d-83c5-4d50-841a-1d520200dcc3
', X'697427732073c3bcc39f3b202d2d20f09f9880', 68, '2026-12-30T04:50:27.549', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) VALUES (8, -5379309918732873542, 'Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köl', 'out.waiting.binary', 'Nats-Msg-Id:my own id
', X'000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff', 278, '2026-12-30T04:50:27.553', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) VALUES (9, -5379309918732873542, 'Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köl', 'out.waiting.empty', 'Empty:
lower-case:x
Many:a:b
Many:it''s
Many:a:b
Nats-Msg-Id:308f8f74-7d82-4b47-a615-49ba3fe2ea46
', X'', 97, '2026-12-30T04:50:27.555', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) VALUES (10, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:c0b8a78a-61e3-4da9-aa2e-045e0643f496
', X'776974686f757420616e206964', 86, '2026-12-30T04:50:27.801', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) VALUES (11, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:29583880-cddc-47a6-ac9d-9a57accdfde0
', X'7769746820616e206964', 83, '2026-12-30T04:50:27.822', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) VALUES (12, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:13986d0a-3c88-4ce0-9dcb-bab3e644aab6
', X'776974682061206c6f6e67206964', 87, '2026-12-30T04:50:27.828', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) VALUES (13, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:4aa18c60-cc15-4078-9412-fb1998effac0
', X'726573756c74206f6620302e332e30', 88, '2026-12-30T04:50:27.850', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) VALUES (14, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:28cc89bd-6304-401e-ba77-143d0d1eba9c
', X'726573756c74207769746820612074696d65', 91, '2026-12-30T04:50:27.872', 0, NULL, NULL, NULL);

INSERT INTO nats_outbox_lease (id, holder, expires_at) VALUES (1, NULL, '2026-12-30T05:50:27.423');

INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'204c923ce05a3c8ee12576bfb2760e5cf7736ef34cf0de3f48243eec870d2a28', 'IN.billing', 'id:order-1', '2026-12-30T04:50:27.808');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'28cf1a8ba0feb5b5a2a82870e1422e29e58b95789f5bf837d298a158e943fb42', 'IN.billing', 'id:SHOP.checkout.17.0@b8a8ed10477e739aa4100b0c8bbe838a', '2026-12-30T04:50:27.849');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'308e38e5c1b4a1bde8c0796f18f09cebf36464853b30d0d99c82aa8c459cc8bd', 'IN.billing', 'id:SHOP.checkout.18.0@1767225600000000000', '2026-12-30T04:50:27.860');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'5af788993f1ec6d3a313b186103b04b48ca26136bf46b31bb547cd945c8bbaf3', 'IN.billing', 'at:1@1767225600000000000', '2026-12-30T04:50:27.794');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'fc498466259f9f03dd5696d7aa822a836a7bea2df850d6beb0c3892d487bae96', 'IN.billing', 'id:xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx', '2026-12-30T04:50:27.825');
