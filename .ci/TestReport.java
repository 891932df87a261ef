import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Prints the slowest test classes of a run, and adds the tests that no check has run to a file.
 *
 * <p>Usage: {@code java TestReport.java REPORTS SKIPPED}, where REPORTS has a folder with Surefire's XML files for each check.
 */
public final class TestReport {

    private static final int SLOWEST = 30;

    private record TestClass(String name, String check, double seconds) {}

    private final List<TestClass> classes = new ArrayList<>();
    private final Set<String> ran = new HashSet<>();
    private final Map<String, String> reasonsOfSkipped = new TreeMap<>();

    public static void main(String[] arguments) throws IOException, ParserConfigurationException, SAXException {
        TestReport report = new TestReport();
        try (Stream<Path> files = Files.walk(Path.of(arguments[0]))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                report.read(file);
            }
        }
        report.printSlowest();
        Files.write(Path.of(arguments[1]), report.skipped(), CREATE, APPEND);
    }

    private void read(Path file) throws IOException, ParserConfigurationException, SAXException {
        Element suite = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(file.toFile())
                .getDocumentElement();
        String check = file.getParent().getFileName().toString();
        double seconds = Double.parseDouble(suite.getAttribute("time").replace(",", ""));
        classes.add(new TestClass(shortened(suite.getAttribute("name")), check, seconds));
        NodeList cases = suite.getElementsByTagName("testcase");
        for (int i = 0; i < cases.getLength(); i++) {
            Element test = (Element) cases.item(i);
            String method = test.getAttribute("name");
            String name = shortened(test.getAttribute("classname")) + (method.isEmpty() ? "" : '.' + method);
            if (test.getElementsByTagName("skipped").item(0) instanceof Element skipped) {
                reasonsOfSkipped.put(name, reasonOf(skipped));
            } else {
                ran.add(name);
            }
        }
    }

    private void printSlowest() {
        if (classes.isEmpty()) {
            return;
        }
        System.out.printf("%nci: the slowest of %d test classes, with %d tests%n", classes.size(), ran.size());
        classes.stream()
                .sorted(Comparator.comparingDouble(TestClass::seconds).reversed())
                .limit(SLOWEST)
                .forEach(each ->
                        System.out.printf(Locale.ROOT, "%9.1f  %-10s %s%n", each.seconds(), each.check(), each.name()));
    }

    /** A test that needs a newer JDK is skipped by one check and run by another. */
    private List<String> skipped() {
        return reasonsOfSkipped.entrySet().stream()
                .filter(test -> !ran.contains(test.getKey()))
                .map(test -> "test " + test.getKey() + ": " + test.getValue())
                .toList();
    }

    /** A condition gives its reason as the message, and a failed assumption as the first line of a stack trace. */
    private static String reasonOf(Element skipped) {
        return (skipped.getAttribute("message") + '\n' + skipped.getTextContent())
                .lines()
                .map(line -> line.replaceFirst("^[\\w.]+Exception:", "").strip())
                .filter(line -> !line.isEmpty())
                .findFirst()
                .orElse("no reason is given");
    }

    private static String shortened(String className) {
        return className.replaceFirst("^dev\\.natsbroker\\.", "");
    }
}
