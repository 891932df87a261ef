package dev.natsbroker.broker.events;

/**
 * API requests were dropped because the request queue limit was reached.
 *
 * @param server the server
 * @param dropped the number of dropped requests
 */
public record ApiLimitReached(String server, long dropped) implements Advisory {
    @Override
    public String subject() {
        return PREFIX + "API.LIMIT_REACHED";
    }

    @Override
    public String type() {
        return TYPE_PREFIX + "api_limit_reached";
    }
}
