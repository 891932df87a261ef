package dev.natsbroker.app.dialers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A cell of the table. */
record Cell(Dialer dialer, Address address, Tls tls) {

    /** The cells in whose names {@code -Dtest.cells} finds a match. */
    static List<Cell> selected() {
        var selection = Pattern.compile(System.getProperty("test.cells", ""));
        List<Cell> cells = new ArrayList<>();
        for (Dialer dialer : Dialer.values()) {
            for (Address address : Address.values()) {
                for (Tls tls : Tls.values()) {
                    cells.add(new Cell(dialer, address, tls));
                }
            }
        }
        return cells.stream()
                .filter(cell -> cell.exists() && selection.matcher(cell.name()).find())
                .toList();
    }

    /** Tries the cells, and writes what the server has received in each to a file of its name in the working directory. */
    public static void main(String[] arguments) throws Exception {
        Certificates certificates = new Certificates();
        certificates.trustByDefault();
        for (Cell cell : selected()) {
            System.out.println(cell.name());
            Files.writeString(Path.of(cell.name()), cell.received(certificates));
        }
        System.exit(0);
    }

    String name() {
        return dialer + "-" + address + "-" + tls;
    }

    String expected() {
        if (!tls.isAccepted()) {
            return RecordingServer.NOTHING;
        }
        return RecordingServer.described(
                dialer.request(address),
                tls == Tls.OFF ? "" : address.serverName(),
                dialer == Dialer.LEAF_THROUGH_PROXY ? address.host + ":" + Protocol.LEAF.defaultPort(tls) : "");
    }

    private boolean exists() {
        // Only the check of the name depends on how the address is written.
        boolean isForEachHost = tls == Tls.OTHER_HOST && address.compareTo(Address.IPV6_LITERAL) <= 0;
        return !dialer.protocol.scheme(tls).isEmpty()
                && (address != Address.DEFAULT_PORT || dialer.protocol.defaultPort(tls) != 0)
                && (tls != Tls.CHECK_OFF || dialer.canTurnCheckOff())
                && (tls == Tls.OFF || tls == Tls.RIGHT || isForEachHost || address == Address.NAME);
    }

    /** For a URL without a path, the starter keeps the port of jnats, whatever the scheme. */
    private int defaultPort() {
        return (dialer == Dialer.STARTER_OVER_WEBSOCKET ? Protocol.CLIENT : dialer.protocol).defaultPort(tls);
    }

    @SuppressWarnings("try") // the dialer only has to run meanwhile
    private String received(Certificates certificates) throws IOException {
        Protocol protocol = dialer.protocol;
        boolean isProxy = dialer == Dialer.LEAF_THROUGH_PROXY;
        try (var server = new RecordingServer(
                dialer,
                isProxy ? "127.0.0.1" : address.listening,
                address == Address.DEFAULT_PORT && !isProxy ? defaultPort() : 0,
                tls.isOffered() ? certificates.ofServer(tls) : null)) {
            String login = protocol.hasLoginInUrl() ? "app:" + RecordingServer.PASSWORD + "@" : "";
            String url = address.url(protocol.scheme(tls), login, isProxy ? protocol.defaultPort(tls) : server.port());
            try (AutoCloseable dialing = dialer.dial(url, tls, server.port())) {
                return server.received();
            } catch (Exception e) {
                // A server does not start without an answer from its resolver or its OCSP responder.
                System.out.println(e);
                return server.received();
            }
        }
    }
}
