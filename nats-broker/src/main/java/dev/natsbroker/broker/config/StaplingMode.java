package dev.natsbroker.broker.config;

/** Selects the server certificates for which an OCSP response is stapled. */
public enum StaplingMode {
    /** No stapling. */
    OFF,
    /** Staples certificates that have the Must-Staple flag. */
    AUTO,
    /** Staples certificates that have the Must-Staple flag; the server starts only if their OCSP status is {@code good}. */
    MUST,
    /** Staples all certificates; the server starts only if their OCSP status is {@code good}. */
    ALWAYS
}
