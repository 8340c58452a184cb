package io.fastdp.tests.queue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Finds the skipped tests that {@code tests/expected-skips.txt} does not list. */
final class SkipAudit {
    private SkipAudit() {}

    /**
     * Prints a line for each of them.
     *
     * @param directories those with JUnit's XML reports
     */
    public static void main(String[] directories) throws IOException {
        List<String> expected = Files.readAllLines(Path.of("tests/expected-skips.txt"));
        for (String directory : directories) {
            unexpected(Path.of(directory), expected)
                    .forEach(skip -> System.out.println("failed: unexpected skip of " + skip));
        }
    }

    /** Returns the skips, as {@code Class.method: reason}, that start with none of the expected lines. */
    static List<String> unexpected(Path reports, List<String> expected) throws IOException {
        List<String> skips = new ArrayList<>();
        try (Stream<Path> files = Files.walk(reports)) {
            for (Path report : files.filter(
                            file -> file.getFileName().toString().matches("TEST-.*\\.xml"))
                    .toList()) {
                skips.addAll(skipsIn(report));
            }
        }
        Path neverStarted = reports.resolve("skipped");
        if (Files.exists(neverStarted)) {
            skips.addAll(Files.readAllLines(neverStarted));
        }
        skips.removeIf(skip -> expected.stream().anyMatch(line -> line.contains(": ") && skip.startsWith(line)));
        return skips;
    }

    private static List<String> skipsIn(Path report) throws IOException {
        try {
            NodeList skips = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(report.toFile())
                    .getElementsByTagName("skipped");
            return IntStream.range(0, skips.getLength())
                    .mapToObj(index -> describe((Element) skips.item(index)))
                    .toList();
        } catch (SAXException | ParserConfigurationException e) {
            throw new IOException("cannot read " + report, e);
        }
    }

    /** Surefire puts the reason into an attribute, and JUnit into the first line of a stack trace. */
    private static String describe(Element skip) {
        Element test = (Element) skip.getParentNode();
        String reason = (skip.getAttribute("message") + "\n" + skip.getTextContent())
                .strip()
                .lines()
                .findFirst()
                .orElse("no reason given");
        return "%s.%s: %s"
                .formatted(
                        test.getAttribute("classname").replaceAll(".*\\.", ""),
                        test.getAttribute("name").replaceAll("\\W.*", ""),
                        reason.replaceAll(".*Assumption failed: ", ""));
    }
}
