package dev.natsbroker.autoconfigure.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.session.NatsSession;
import dev.natsbroker.spring.session.NatsSessionRepository;
import io.nats.client.Connection;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.SessionRepository;
import org.springframework.session.web.http.SessionRepositoryFilter;

@Tag("full")
class NatsSessionAutoConfigurationTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private final WebApplicationContextRunner contextRunner = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SslAutoConfiguration.class,
                    NatsAutoConfiguration.class,
                    NatsSessionAutoConfiguration.class,
                    SessionAutoConfiguration.class))
            .withPropertyValues(ClientFixture.properties(NATS.broker()))
            .withPropertyValues("spring.application.name=shop");

    private interface Page {
        void serve(HttpServletRequest request);
    }

    /** Sends a request through the filter; returns its session's cookie, or the one that it came with. */
    private static @Nullable Cookie visit(ApplicationContext application, @Nullable Cookie cookie, Page page)
            throws Exception {
        MockHttpServletRequest request = new MockHttpServletRequest();
        if (cookie != null) {
            request.setCookies(cookie);
        }
        MockHttpServletResponse response = new MockHttpServletResponse();
        application
                .getBean(SessionRepositoryFilter.class)
                .doFilter(request, response, (wrapped, answer) -> page.serve((HttpServletRequest) wrapped));
        Cookie made = response.getCookie("SESSION");
        return made == null ? cookie : made;
    }

    @Test
    void shouldShareSessionsAmongInstances() {
        contextRunner.withPropertyValues("spring.session.timeout=90s").run(one -> {
            Cookie cookie = visit(one, null, request -> request.getSession().setAttribute("user", "alice"));

            contextRunner.run(other -> {
                AtomicReference<@Nullable Object> user = new AtomicReference<>();
                visit(other, cookie, request -> {
                    assertThat(request.getSession().getMaxInactiveInterval()).isEqualTo(90);
                    user.set(request.getSession().getAttribute("user"));
                    request.getSession().invalidate();
                });
                assertThat(user).hasValue("alice");
            });

            visit(
                    one,
                    Objects.requireNonNull(cookie),
                    request -> assertThat(request.getSession(false)).isNull());
        });
    }

    private static String signIn(ApplicationContext application) {
        NatsSessionRepository sessions = application.getBean(NatsSessionRepository.class);
        NatsSession session = sessions.createSession();
        sessions.save(session);
        return session.getId();
    }

    private static boolean knows(ApplicationContext application, String id) {
        return application.getBean(NatsSessionRepository.class).findById(id) != null;
    }

    @Test
    void shouldNotKnowTheSessionOfAnotherApplication() {
        contextRunner.run(shop -> {
            String id = signIn(shop);

            for (String other : List.of("spring.application.name=payroll", "nats.session.bucket=sessions")) {
                contextRunner.withPropertyValues(other).run(payroll -> {
                    assertThat(knows(payroll, id)).isFalse();
                    assertThat(knows(payroll, "app=shop." + id)).isFalse();
                });
            }
            assertThat(knows(shop, id)).isTrue();
        });
    }

    @Test
    void shouldShareABucketThatIsNamed() {
        WebApplicationContextRunner sharing = contextRunner.withPropertyValues("nats.session.bucket=sessions");
        sharing.run(shop -> {
            String id = signIn(shop);

            assertThat(shop.getBean(Connection.class).keyValue("sessions").keys())
                    .contains(id);
            sharing.withPropertyValues("spring.application.name=")
                    .run(other -> assertThat(knows(other, id)).isTrue());
        });
    }

    @Test
    void shouldNotStartWithoutANameOrABucket() {
        contextRunner
                .withPropertyValues("spring.application.name=")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("spring.application.name", "nats.session.bucket"));
    }

    @Test
    void shouldBackOff() {
        contextRunner
                .withBean(SessionRepository.class, () -> new MapSessionRepository(new ConcurrentHashMap<>()))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(NatsSessionRepository.class));
        contextRunner
                .withPropertyValues("nats.session.enabled=false")
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(SessionRepository.class));
        contextRunner
                .withClassLoader(new FilteredClassLoader("org.springframework.session"))
                .run(context -> assertThat(context).hasNotFailed());
    }
}
