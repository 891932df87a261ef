package dev.natsbroker.broker.message;

import java.util.List;

/**
 * What authentication has established about a user. Monitoring may also show a name that the peer only claims.
 *
 * @param name empty if there is none
 * @param tags the tags of the JWT that grants its rights
 */
public record VerifiedUser(String name, List<String> tags) {}
