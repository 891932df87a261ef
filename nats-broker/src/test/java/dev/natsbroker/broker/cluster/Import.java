package dev.natsbroker.broker.cluster;

/** An import of a {@link Site}. Messages travel {@code from} the exporter of a stream, and from the importer of a service. */
record Import(boolean isService, Subjects from, Subjects to) {
    /** All subjects of an account that have this first token. */
    record Subjects(String account, String token) {
        boolean contain(String inAccount, String subject) {
            return account.equals(inAccount) && subject.startsWith(token + ".");
        }

        String pattern() {
            return token + ".>";
        }

        @Override
        public String toString() {
            return account + ":" + token;
        }
    }

    Subjects exported() {
        return isService ? to : from;
    }

    Subjects imported() {
        return isService ? from : to;
    }

    /** The subject under which a message arrives in the other account. */
    String rename(String subject) {
        return to.token() + subject.substring(from.token().length());
    }

    String exportConf() {
        return "{ %s: \"%s\" }".formatted(kind(), exported().pattern());
    }

    String importConf() {
        return "{ %s: { account: %s, subject: \"%s\" }, to: \"%s\" }"
                .formatted(
                        kind(),
                        exported().account(),
                        exported().pattern(),
                        imported().pattern());
    }

    private String kind() {
        return isService ? "service" : "stream";
    }

    @Override
    public String toString() {
        return kind() + " " + from + " -> " + to;
    }
}
