package dev.natsbroker.spring.client.dial;

import java.util.List;

/**
 * Which names the servers of a connection may prove.
 *
 * @param enabled whether names are checked
 * @param otherNames names that every server may prove instead of its own
 * @param ownServers URLs of servers in this process, which need not prove a name
 * @param remedy the last sentence of the error, which says what else the user can do; may be empty
 */
public record NameCheck(boolean enabled, List<String> otherNames, List<String> ownServers, String remedy) {
    /** Requires of each server the name in its URL. */
    public static NameCheck on(String remedy) {
        return new NameCheck(true, List.of(), List.of(), remedy);
    }
}
