package dev.natsbroker.broker.release.names;

/**
 * The type of a whole document.
 *
 * @param name stands for it in the lists, so that its class can be renamed or moved
 */
record Root(Use use, String name, Class<?> type, Format format) {}
