package dev.natsbroker.samples.console;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.context.annotation.Bean;

/** Runs the servers and the shop. It needs no auto-configuration, which is for one broker and one connection. */
@SpringBootConfiguration
class ConsoleApplication {
    private static final Logger log = LoggerFactory.getLogger(ConsoleApplication.class);

    public static void main(String[] args) {
        SpringApplication.run(ConsoleApplication.class, args);
    }

    @Bean(initMethod = "start")
    Servers servers(@Value("${console.port}") int consolePort) throws IOException {
        return new Servers(consolePort);
    }

    @Bean(initMethod = "open")
    Shop shop(Servers servers) {
        return new Shop(servers);
    }

    @Bean
    ApplicationRunner instructions(Servers servers) {
        return arguments -> log.info("""
                Open {} and sign in. The password is the user's name.
                  admin     all servers and accounts
                  observer  the same, read-only
                  app       the shop's streams, consumers and buckets
                  reader    the same, read-only
                  empty     an account with nothing in it
                Clients connect to {}""", servers.consoleUri(), servers.clientUri("east-1"));
    }
}
