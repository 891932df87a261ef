package dev.natsbroker.broker.config.option;

/** How the value of a Spring property becomes that of its option. */
public enum PropertyForm {
    /** As it is. */
    PLAIN,
    /** As it is, but a blank text counts as unset, because a placeholder may resolve to one. */
    TEXT,
    /** A size that is not negative, in bytes. */
    SIZE,
    /** A size in bytes, where a negative one has a meaning. */
    SIGNED_SIZE,
    /** Through the parser of its key. */
    PARSED,
    /** The property has a structure or words of its own, which the auto-configuration maps. */
    CUSTOM
}
