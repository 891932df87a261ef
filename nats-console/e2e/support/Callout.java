import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** An application with nothing but the starter, whose properties make it an auth callout. */
@EnableAutoConfiguration
public class Callout {
    public static void main(String[] arguments) {
        SpringApplication.run(Callout.class, arguments);
    }
}
