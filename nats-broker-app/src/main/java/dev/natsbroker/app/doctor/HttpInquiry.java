package dev.natsbroker.app.doctor;

import dev.natsbroker.app.remote.EndpointException;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.transport.HttpAnswer;
import dev.natsbroker.broker.transport.HttpFetcher;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Asks the monitoring ports of servers for their findings. */
final class HttpInquiry {
    private static final Pattern URL = Pattern.compile("https?://[\\w.:\\[\\]-]+(/[\\w./-]*)?");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int OK = 200;

    private final List<String> urls;
    private final Report report;
    private final HttpFetcher http = new HttpFetcher();

    /** @param urls separated by commas */
    HttpInquiry(String urls, Report report) {
        this.urls = List.of(urls.split(",", -1));
        this.report = report;
        if (!this.urls.stream().allMatch(URL.asMatchPredicate())) {
            throw new EndpointException(
                    "--monitor must be http://HOST:PORT or https://HOST:PORT, optionally with a base path");
        }
    }

    void run() throws InterruptedException {
        for (String url : urls) {
            try {
                ask(url);
            } catch (IOException | IllegalArgumentException | JacksonException e) {
                report.unchecked(
                        url,
                        "The request has failed: " + e,
                        "Check that the server is running, and that this is the address of its monitoring port.");
            }
        }
        report.explainSilence(
                "The server is connected to the checked servers, but its own findings were not retrieved.",
                "Add its monitoring port to --monitor, or use --server with a user of the system account.");
    }

    /**
     * On a slow machine, the first request may time out while this process still loads its classes. Its response may also exceed the 1 MiB that
     * the client accepts, so the second asks for fewer findings. The report counts the omitted ones.
     */
    private HttpAnswer get(URI page) throws IOException, InterruptedException {
        try {
            return http.get(page, TIMEOUT)
                    .exceptionallyCompose(failure -> http.get(URI.create(page + "?limit=256"), TIMEOUT))
                    .get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    private void ask(String url) throws IOException, InterruptedException {
        URI page = URI.create(url + (url.endsWith("/") ? "" : "/") + "findingsz");
        HttpAnswer response = get(page);
        JsonNode findings = response.status() == OK ? GoJson.tree(response.body()) : null;
        if (findings != null && findings.has("findings")) {
            report.add(findings);
        } else {
            report.unchecked(
                    url,
                    "/findingsz returned no findings (status " + response.status()
                            + "). The server may not be a NATS Broker.",
                    "Check the address. If it is correct, check the server's /healthz and its log instead.");
        }
    }
}
