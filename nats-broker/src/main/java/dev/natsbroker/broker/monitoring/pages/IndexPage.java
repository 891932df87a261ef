package dev.natsbroker.broker.monitoring.pages;

import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import java.util.List;

/**
 * The index page, which links to the other pages. Above the links, its script shows a summary that it fetches from those pages like any HTTP
 * client, so that it reveals no more than they do.
 */
public final class IndexPage {
    public static final String STYLE = "/status.css";
    public static final String SCRIPT = "/status.js";

    private record Link(String path, String title) {}

    private static final List<Link> LINKS = List.of(
            new Link("/varz", "General"),
            new Link("/jsz", "JetStream"),
            new Link("/connz", "Connections"),
            new Link("/accountz", "Accounts"),
            new Link("/accstatz", "Account Stats"),
            new Link("/subsz", "Subscriptions"),
            new Link("/routez", "Routes"),
            new Link("/leafz", "LeafNodes"),
            new Link("/gatewayz", "Gateways"),
            new Link("/raftz", "Raft Groups"),
            new Link("/healthz", "Health Probe"),
            new Link("/findingsz", "Findings"),
            new Link("/refusalz", "Refusals"),
            new Link("/debug/vars", "Expvar"));

    private static final String STATUS = """
                <dl id="figures"></dl>
                <svg id="traffic" viewBox="0 0 100 60" preserveAspectRatio="none" role="img" aria-label="Messages per second in the last two minutes">
                  <polyline class="in"/>
                  <polyline class="out"/>
                </svg>
                <p>Messages per second, <span class="in">in</span> and <span class="out">out</span>, in the last two minutes</p>
                <section id="cluster" hidden>
                  <h2></h2>
                  <div class="table"><table></table></div>
                </section>
                <section id="connections" hidden>
                  <h2>Connections that wait for most data</h2>
                  <div class="table"><table></table></div>
                </section>
                <section id="consumers" hidden>
                  <h2>Consumers with most to do</h2>
                  <div class="table"><table></table></div>
                </section>
                <section id="streams" hidden>
                  <h2>Largest streams</h2>
                  <div class="table"><table></table></div>
                </section>
            """;

    private final BrokerView view;

    /** The path from this page to the others; relative, so that it also works behind a proxy. */
    private final String pages;

    /**
     * Prepares the page.
     *
     * @param basePath the path of the page itself
     */
    public IndexPage(BrokerView view, String basePath) {
        this.view = view;
        String prefix = "." + basePath.substring(basePath.lastIndexOf('/'));
        this.pages = prefix.endsWith("/") ? prefix : prefix + "/";
    }

    public Page draw() {
        boolean live = view.options().monitor().statusPage();
        return Page.html("""
                <!DOCTYPE html>
                <html lang="en">
                  <head>
                    <meta charset="utf-8">
                    <meta name="viewport" content="width=device-width">
                    <meta http-equiv="Content-Security-Policy" content="default-src 'none'; connect-src 'self'; script-src 'self'; style-src 'self'">
                    <title>NATS monitoring</title>
                    <link rel="stylesheet" href="%s">
                    %s
                  </head>
                  <body data-pages="%s">
                    <header>
                      <h1>NATS monitoring</h1>
                      <span id="health"></span>
                      <span id="server"></span>
                    </header>
                    <p>%s, compatible with nats-server %s</p>
                %s    <h2>Pages</h2>
                    <ul>
                %s    </ul>
                  </body>
                </html>
                """.formatted(
                        target(STYLE),
                        live ? "<script src=\"" + target(SCRIPT) + "\" defer></script>" : "",
                        pages,
                        view.productVersion(),
                        view.compatibleVersion(),
                        live ? STATUS : "",
                        links()));
    }

    private String links() {
        StringBuilder links = new StringBuilder();
        for (Link link : LINKS) {
            links.append("      <li><a href=\"%s\">%s</a> <code>%s</code></li>\n"
                    .formatted(target(link.path), link.title, link.path));
        }
        return links.toString();
    }

    private String target(String path) {
        return pages + path.substring(1);
    }
}
