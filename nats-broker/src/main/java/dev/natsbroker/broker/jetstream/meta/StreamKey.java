package dev.natsbroker.broker.jetstream.meta;

/**
 * Identifies a stream in the cluster.
 *
 * @param account the name of its account
 * @param name its own name
 */
public record StreamKey(String account, String name) {

    @Override
    public String toString() {
        return "'" + account + " > " + name + "'";
    }
}
