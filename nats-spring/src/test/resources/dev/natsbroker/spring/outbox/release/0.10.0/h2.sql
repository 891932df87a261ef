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
Nats-Msg-Key:ann
Nats-Msg-Id:7dc0ff0f-0068-4c18-b7f2-8fb9dc73749f
', X'000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff', 335, '2027-01-08 22:35:18.128532+00', 1, NULL, '2027-01-08 22:35:18.445717+00', 'message size exceeds maximum allowed (err_code 10054)');
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (3, -9100024591961372966, 'bob', 'small.bob.large', 'Customer:bob
Nats-Msg-Key:bob
Nats-Msg-Id:67cd1ebc-f374-4f91-b462-d329907e7158
', X'000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff', 335, '2027-01-08 22:35:18.130804+00', 1, NULL, '2027-01-08 22:35:18.445717+00', 'message size exceeds maximum allowed (err_code 10054)');
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (4, 5301121648421453870, 'ann', 'small.ann.next', 'Nats-Msg-Key:ann
Nats-Msg-Id:170cf23e-3a01-4ad6-8c3e-e97ae54daf54
', X'616e6e', 69, '2027-01-08 22:35:18.13281+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (5, -9100024591961372966, 'bob', 'small.bob.next', 'Nats-Msg-Key:bob
Nats-Msg-Id:703dc004-41b1-4f43-9cbd-90b3acc14b9f
', X'626f62', 69, '2027-01-08 22:35:18.134381+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (6, -2230558459804236368, 'late.first', 'late.first', 'Nats-Msg-Id:7425660f-75c3-4532-adc1-5dd9806ab638
', X'6c617465', 53, '2027-01-08 22:35:18.135689+00', 1, '2027-01-08 22:35:19.104277+00', NULL, 'no stream has this subject, or the stream has no leader for the moment');
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (7, -5379309918732873542, 'Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köl', 'out.waiting.text', 'Nats-Msg-Key:K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80
Nats-Msg-Id:edb1903c-b78a-4261-8ae6-80e95d5465ca
', X'697427732073c3bcc39f3b202d2d20f09f9880', 1282, '2027-01-08 22:35:18.87516+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (8, -5379309918732873542, 'Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köl', 'out.waiting.binary', 'Nats-Msg-Key:K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80
Nats-Msg-Id:my own id
', X'000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff', 1492, '2027-01-08 22:35:18.87516+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (9, -5379309918732873542, 'Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köln 😀Köl', 'out.waiting.empty', 'Empty:
lower-case:x
Nats-Msg-Key:K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80K%C3%B6ln%20%F0%9F%98%80
Many:a:b
Many:it''s
Many:a:b
Nats-Msg-Id:ba793b90-36ec-4390-af5f-5852c2e50de0
', X'', 1311, '2027-01-08 22:35:18.87516+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (10, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:IN.billing.1@1767225600000000000.0
', X'776974686f757420616e206964', 84, '2027-01-08 22:35:19.942568+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (11, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:IN.billing.2@1767225600000000000.0
', X'7769746820616e206964', 81, '2027-01-08 22:35:19.972404+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (12, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:IN.billing.3@1767225600000000000.0
', X'776974682061206c6f6e67206964', 85, '2027-01-08 22:35:19.981171+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (13, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:IN.billing.4@1767225600000000000.0
', X'726573756c74206f6620302e332e30', 86, '2027-01-08 22:35:19.985828+00', 0, NULL, NULL, NULL);
INSERT INTO nats_outbox (id, key_hash, ordering_key, subject, headers, payload, bytes, created_at, attempts, retry_at, parked_at, reason) OVERRIDING SYSTEM VALUE VALUES (14, -1658541697252514905, 'IN.billing', 'out.invoices', 'Content-Type:text/plain
Nats-Msg-Id:IN.billing.5@1767225600000000000.0
', X'726573756c74207769746820612074696d65', 89, '2027-01-08 22:35:19.990046+00', 0, NULL, NULL, NULL);

INSERT INTO nats_outbox_lease (id, holder, expires_at) VALUES (1, NULL, '2027-01-08 23:35:18.19581+00');

INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'204c923ce05a3c8ee12576bfb2760e5cf7736ef34cf0de3f48243eec870d2a28', 'IN.billing', 'from:922edc8f6aec,3c395b9a6b81,b43dcbb22944 id:order-1', '2027-01-08 22:35:19.972404+00');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'28cf1a8ba0feb5b5a2a82870e1422e29e58b95789f5bf837d298a158e943fb42', 'IN.billing', 'from:ffc53cc6f156,3c395b9a6b81,b43dcbb22944 id:SHOP.checkout.17.0@b8a8ed10477e739aa4100b0c8bbe838a', '2027-01-08 22:35:19.985828+00');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'308e38e5c1b4a1bde8c0796f18f09cebf36464853b30d0d99c82aa8c459cc8bd', 'IN.billing', 'from:2cccfe804f6a,3c395b9a6b81,b43dcbb22944 id:SHOP.checkout.18.0@1767225600000000000', '2027-01-08 22:35:19.990046+00');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'5af788993f1ec6d3a313b186103b04b48ca26136bf46b31bb547cd945c8bbaf3', 'IN.billing', 'at:1@1767225600000000000', '2027-01-08 22:35:19.942568+00');
INSERT INTO nats_inbox (id, consumer, message_id, created_at) VALUES (X'fc498466259f9f03dd5696d7aa822a836a7bea2df850d6beb0c3892d487bae96', 'IN.billing', 'from:4b3a0f909cc2,3c395b9a6b81,b43dcbb22944 id:xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx', '2027-01-08 22:35:19.981171+00');

ALTER TABLE nats_outbox ALTER COLUMN id RESTART WITH 15;
