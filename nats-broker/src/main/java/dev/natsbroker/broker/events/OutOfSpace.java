package dev.natsbroker.broker.events;

/**
 * The disk that stores a server's streams is full.
 *
 * @param server its name
 * @param serverId its id
 * @param cluster the name of its JetStream cluster; empty for a standalone server
 */
public record OutOfSpace(String server, String serverId, String cluster) implements Advisory {
    @Override
    public String subject() {
        return PREFIX + "SERVER.OUT_OF_STORAGE";
    }

    @Override
    public String type() {
        return TYPE_PREFIX + "server_out_of_space";
    }
}
