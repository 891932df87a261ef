package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.json.GoJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.apiguardian.api.API;

/** A monitoring response: status, content type and body, independent of HTTP. Immutable. */
@API(status = API.Status.STABLE)
public final class Page {
    public static final String JSON = "application/json";
    static final String TEXT = "text/plain; charset=utf-8";
    static final String HTML = "text/html; charset=utf-8";

    private static final int OK = 200;

    private final int status;
    private final String contentType;
    private final byte[] body;

    public Page(int status, String contentType, byte[] body) {
        this.status = status;
        this.contentType = contentType;
        this.body = body;
    }

    public static Page json(Object value) {
        return new Page(OK, JSON, GoJson.indented(value));
    }

    public static Page text(int status, String text) {
        return new Page(status, TEXT, text.getBytes(StandardCharsets.UTF_8));
    }

    public static Page html(String html) {
        return new Page(OK, HTML, html.getBytes(StandardCharsets.UTF_8));
    }

    /** A page from a resource in this class's package. */
    public static Page resource(String name, String contentType) {
        try (InputStream resource = Page.class.getResourceAsStream(name)) {
            if (resource == null) {
                throw new IllegalStateException("The file " + name + " is missing in the application");
            }
            return new Page(OK, contentType, resource.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The HTTP status code. */
    public int status() {
        return status;
    }

    /** The media type. */
    public String contentType() {
        return contentType;
    }

    /** The bytes; a copy. */
    public byte[] body() {
        return body.clone();
    }

    /** The number of bytes. */
    public int length() {
        return body.length;
    }
}
