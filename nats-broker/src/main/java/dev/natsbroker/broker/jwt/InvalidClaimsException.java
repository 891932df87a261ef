package dev.natsbroker.broker.jwt;

/** An account update that can be parsed, but whose claims violate the JWT rules. */
public final class InvalidClaimsException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final String account;

    InvalidClaimsException(String account, String problem, Throwable cause) {
        super("validation errors: [" + problem + "]", cause);
        this.account = account;
    }

    /** The public key of the account. */
    public String account() {
        return account;
    }
}
