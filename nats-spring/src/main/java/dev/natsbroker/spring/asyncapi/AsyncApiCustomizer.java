package dev.natsbroker.spring.asyncapi;

import tools.jackson.databind.node.ObjectNode;

/**
 * Callback that adds to a generated AsyncAPI document what cannot be derived from listeners, such as a contact or a public server address.
 *
 * @since 0.4.0
 */
@FunctionalInterface
public interface AsyncApiCustomizer {

    /** Changes the document in place. */
    void customize(ObjectNode document);
}
