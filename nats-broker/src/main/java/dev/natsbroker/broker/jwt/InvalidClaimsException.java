package dev.natsbroker.broker.jwt;

/** An update of an account that can be read, but whose claims break the rules of JWTs. */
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
