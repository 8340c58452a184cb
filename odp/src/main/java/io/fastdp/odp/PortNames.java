package io.fastdp.odp;

import java.util.HashMap;
import java.util.Map;

/** Maps vport numbers to names and back, for the text form of flows. Immutable. */
final class PortNames {
    static final PortNames NONE = new PortNames(Map.of());

    private final Map<VportNumber, String> names;
    private final Map<String, VportNumber> numbers;

    PortNames(Map<VportNumber, String> names) {
        this.names = Map.copyOf(names);
        Map<String, VportNumber> inverse = new HashMap<>();
        names.forEach((number, name) -> inverse.put(name, number));
        numbers = Map.copyOf(inverse);
    }

    String format(VportNumber number) {
        return names.getOrDefault(number, number.toString());
    }

    /** A name, or a number. */
    VportNumber parse(TextCursor cursor, String word) {
        VportNumber named = numbers.get(word);
        if (named != null) {
            return named;
        }
        try {
            return new VportNumber(Integer.parseUnsignedInt(word));
        } catch (NumberFormatException e) {
            throw cursor.failure("no vport is called '" + word + "'");
        }
    }
}
