package dev.natsbroker.broker.events;

/**
 * An account has reached its storage limit, and a message was refused. nats-server has no such advisory.
 *
 * @param server the name of the server that has refused it
 * @param storage {@code file} or {@code memory}
 */
public record AccountOutOfSpace(String server, String account, String storage) implements Advisory {
    @Override
    public String subject() {
        return PREFIX + "ACCOUNT.OUT_OF_STORAGE";
    }

    @Override
    public String type() {
        return TYPE_PREFIX + "account_out_of_space";
    }
}
