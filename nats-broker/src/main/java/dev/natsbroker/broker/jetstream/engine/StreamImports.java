package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.disk.StoreRoot;

/** Adds streams whose files are written without a journal. */
public final class StreamImports {
    StreamImports(JetStream engine, StoreRoot root, LaneStores stores, UnusedStreams unused) {}
}
