package dev.natsbroker.broker.monitoring.findings;

/**
 * What a finding is about. Names that do not apply are empty.
 *
 * @param label how a title begins
 * @param account the account whose users may see the finding; empty if only the system account may
 * @param server the server, unless all servers would report the same
 * @param client the id of a connection, or 0
 * @param part tells findings of one kind about the same thing apart: a port, a limit, an origin
 */
public record Affected(
        String label, String account, String server, String stream, String consumer, long client, String part) {

    static Affected server(String name) {
        return new Affected("Server " + name, "", name, "", "", 0, "");
    }

    static Affected account(String account) {
        return new Affected("The account", account, "", "", "", 0, "");
    }

    static Affected stream(String account, String stream) {
        return new Affected("Stream " + stream, account, "", stream, "", 0, "");
    }

    static Affected consumer(String account, String stream, String consumer) {
        return new Affected("Consumer " + consumer + " of " + stream, account, "", stream, consumer, 0, "");
    }

    static Affected connection(String label, String account, String server, long id) {
        return new Affected(label, account, server, "", "", id, "");
    }

    Affected on(String name) {
        return new Affected(label, account, name, stream, consumer, client, part);
    }

    Affected part(String name) {
        return new Affected(label, account, server, stream, consumer, client, name);
    }

    Affected via(long connectionId) {
        return new Affected(label, account, server, stream, consumer, connectionId, part);
    }

    Affected called(String newLabel) {
        return new Affected(newLabel, account, server, stream, consumer, client, part);
    }

    Finding problem(FindingKind kind, String what) {
        return finding(FindingSeverity.PROBLEM, kind, what);
    }

    Finding warning(FindingKind kind, String what) {
        return finding(FindingSeverity.WARNING, kind, what);
    }

    Finding finding(FindingSeverity severity, FindingKind kind, String what) {
        return new Finding(kind, severity, this, label + ' ' + what, "", "", null, null, null);
    }

    Finding unchecked(String what) {
        return called("Not checked:").part(what).finding(FindingSeverity.UNCHECKED, FindingKind.NOT_CHECKED, what);
    }
}
