package io.fastdp.tests.bench.comparison;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.ObjectMapper;

/**
 * Draws panels of horizontal bars as SVG. Each panel has its own scale, which starts at zero. The chart brings its own
 * background, so it is equally legible on light and dark pages.
 *
 * @param notes lines below the panels, for the method and the machine
 */
record BarChart(String title, List<Panel> panels, List<String> notes) {

    static final int LONGEST_BAR = 400;

    private static final String DATA = "chart.json";
    private static final String PICTURE = "performance.svg";
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final int WIDTH = 780;
    private static final int MARGIN = 20;
    private static final int AXIS = 305;
    private static final int ROW = 22;
    private static final int NOTE_ROW = 17;
    private static final String INK = "#1f2328";

    /** What a bar stands for, which decides its colour. */
    enum Style {
        PRODUCT("#2f7ed8"),
        OTHER("#e69f00"),
        LIMIT("#9aa4af");

        private final String colour;

        Style(String colour) {
            this.colour = colour;
        }
    }

    /** A value with a whisker from {@code low} to {@code high}. */
    record Bar(String label, Style style, double value, double low, double high) {
        Bar {
            if (!(0 <= low && low <= value && value <= high && Double.isFinite(high))) {
                throw new IllegalArgumentException("the bar '%s' needs finite numbers with 0 <= %s <= %s <= %s"
                        .formatted(label, low, value, high));
            }
        }
    }

    record Panel(String heading, List<Bar> bars) {}

    /** Draws the chart that was saved in a results directory, into the same directory. */
    public static void main(String[] directory) throws IOException {
        Path results = Path.of(directory[0]);
        BarChart chart = JSON.readValue(results.resolve(DATA).toFile(), BarChart.class);
        Files.writeString(results.resolve(PICTURE), chart.svg());
    }

    void save(Path results) throws IOException {
        JSON.writerWithDefaultPrettyPrinter().writeValue(results.resolve(DATA).toFile(), this);
    }

    String svg() {
        StringBuilder body = new StringBuilder();
        int y = MARGIN + 14;
        body.append(text(MARGIN, y, " font-size='18' font-weight='bold'", title));
        for (Panel panel : panels) {
            y = drawPanel(body, panel, y + ROW + 12);
        }
        y += 14;
        for (String note : notes) {
            y += NOTE_ROW;
            body.append(text(MARGIN, y, " font-size='12' fill='#57606a'", note));
        }
        int height = y + MARGIN;
        return "<svg xmlns='http://www.w3.org/2000/svg' width='%1$s' height='%2$s' viewBox='0 0 %1$s %2$s' role='img'\n"
                        .formatted(WIDTH, height)
                + "     font-family='Helvetica, Arial, sans-serif' font-size='13' fill='%s'>\n".formatted(INK)
                + "<title>%s</title>\n".formatted(escape(title))
                + "<rect width='100%' height='100%' rx='8' fill='#ffffff' stroke='#d0d7de'/>\n"
                + body
                + "</svg>\n";
    }

    /** Draws a panel whose heading has the baseline {@code top}, and returns the baseline of its last row. */
    private static int drawPanel(StringBuilder body, Panel panel, int top) {
        body.append(text(MARGIN, top, " font-size='14' font-weight='bold'", panel.heading()));
        double largest = panel.bars().stream().mapToDouble(Bar::high).max().orElse(0);
        double scale = largest == 0 ? 0 : LONGEST_BAR / largest;
        int y = top + 2;
        for (Bar bar : panel.bars()) {
            y += ROW;
            long low = AXIS + Math.round(bar.low() * scale);
            long high = AXIS + Math.round(bar.high() * scale);
            body.append(text(AXIS - 8, y, " text-anchor='end'", bar.label()))
                    .append("<rect x='%s' y='%s' width='%s' height='16' fill='%s'/>\n"
                            .formatted(AXIS, y - 12, Math.round(bar.value() * scale), bar.style().colour))
                    .append("<path d='M%s %sv6m0 -3H%sm0 -3v6' fill='none' stroke='%s'/>\n"
                            .formatted(low, y - 7, high, INK))
                    .append(text(high + 7, y, "", threeDigits(bar.value())));
        }
        return y;
    }

    private static String text(long x, int y, String attributes, String content) {
        return "<text x='%s' y='%s'%s>%s</text>\n".formatted(x, y, attributes, escape(content));
    }

    private static String threeDigits(double value) {
        return BigDecimal.valueOf(value).round(new MathContext(3)).toPlainString();
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
