package dev.natsbroker.broker.jetstream.store.file.format;

import java.nio.file.Path;

/** The new content of a file that is replaced as a whole. */
public record NewFile(Path path, byte[] bytes) {}
