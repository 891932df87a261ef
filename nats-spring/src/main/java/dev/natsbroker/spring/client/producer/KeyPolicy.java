package dev.natsbroker.spring.client.producer;

/** Says what the failure of one message does to the later ones with its key. A {@link Producer} calls it under its lock. */
public interface KeyPolicy {
    /** For how long the later messages fail too. */
    enum Pause {
        NONE,
        UNTIL_SEEN,
        UNTIL_RESUMED
    }

    /** The keys that are paused for the message's publisher. */
    PausedKeys pausedKeys();

    /** The pause if the message failed now. */
    Pause pause();

    /** The message has taken its place. */
    default void admitted(KeyChain chain, long order) {}

    /** The message has failed, and has caused this pause or was behind it. */
    default void failed(KeyPause pause) {}

    /** A policy that the application has chosen. */
    record Fixed(PausedKeys pausedKeys, Pause pause) implements KeyPolicy {}
}
