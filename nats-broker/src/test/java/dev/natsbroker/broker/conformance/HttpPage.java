package dev.natsbroker.broker.conformance;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A monitoring page of a server with {@code http_port: -1}. */
record HttpPage(int status, JsonNode json) {

    static HttpPage of(EmbeddedServer server, String path) {
        int port =
                Objects.requireNonNull(server.broker().view().monitorAddress()).getPort();
        try {
            HttpURLConnection request = (HttpURLConnection)
                    URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
            int status = request.getResponseCode();
            try (InputStream body = status == 200 ? request.getInputStream() : request.getErrorStream()) {
                return new HttpPage(status, new JsonMapper().readTree(body));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
