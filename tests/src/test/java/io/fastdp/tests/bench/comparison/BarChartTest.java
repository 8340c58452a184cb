package io.fastdp.tests.bench.comparison;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fastdp.tests.bench.comparison.BarChart.Bar;
import io.fastdp.tests.bench.comparison.BarChart.Panel;
import io.fastdp.tests.bench.comparison.BarChart.Style;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

class BarChartTest {

    private static final BarChart CHART = new BarChart(
            "Paths <A & B>",
            List.of(
                    new Panel(
                            "Gbit/s",
                            List.of(
                                    new Bar("ours", Style.PRODUCT, 10.004, 8, 12),
                                    new Bar("theirs", Style.OTHER, 30, 29, 40))),
                    new Panel("µs", List.of(new Bar("limit", Style.LIMIT, 1234.5, 1234.5, 1234.5)))),
            List.of("Method", "Machine"));

    @Test
    void barsAreProportionalFromZeroWithinEachPanel() throws XPathExpressionException {
        assertThat(numbers("//*[local-name()='rect'][@x]/@width"))
                .containsExactly(BarChart.LONGEST_BAR / 4, BarChart.LONGEST_BAR * 3 / 4, BarChart.LONGEST_BAR);
    }

    @Test
    void whiskersHaveTheScaleOfTheirBar() throws XPathExpressionException {
        int axis = numbers("//*[local-name()='rect']/@x").get(0);

        assertThat(select("//*[local-name()='path']/@d").get(0))
                .startsWith("M" + (axis + BarChart.LONGEST_BAR * 8 / 40) + " ")
                .contains("H" + (axis + BarChart.LONGEST_BAR * 12 / 40) + "m");
    }

    @Test
    void labelsRoundedValuesAndNotesAreText() throws XPathExpressionException {
        assertThat(String.join("|", select("//*[local-name()='text']")))
                .isEqualTo("Paths <A & B>|Gbit/s|ours|10.0|theirs|30.0|µs|limit|1230|Method|Machine");
    }

    @Test
    void rowsRunDownwardsAndEndInsideThePicture() throws XPathExpressionException {
        int height = numbers("/*/@height").get(0);

        assertThat(numbers("//*[local-name()='text']/@y")).isSorted().allMatch(y -> y < height);
    }

    @Test
    void savedChartIsDrawnUnchanged(@TempDir Path results) throws IOException {
        CHART.save(results);

        BarChart.main(new String[] {results.toString()});

        assertThat(results.resolve("performance.svg")).usingCharset(UTF_8).hasContent(CHART.svg());
    }

    @Test
    void valueThatIsNotANumberIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Bar("sleeve", Style.PRODUCT, Double.NaN, 0, 1))
                .withMessageContaining("'sleeve'");
    }

    private static List<Integer> numbers(String path) throws XPathExpressionException {
        return select(path).stream().map(Integer::valueOf).toList();
    }

    private static List<String> select(String path) throws XPathExpressionException {
        NodeList nodes = (NodeList) XPathFactory.newInstance()
                .newXPath()
                .evaluate(path, new InputSource(new StringReader(CHART.svg())), XPathConstants.NODESET);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(index -> nodes.item(index).getTextContent())
                .toList();
    }
}
