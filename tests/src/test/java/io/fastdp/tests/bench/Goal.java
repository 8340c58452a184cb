package io.fastdp.tests.bench;

import java.math.BigDecimal;

/** The target value of a benchmark result: an upper or lower bound. */
public record Goal(Bound bound, double value) {

    /** Which side of the value is good. */
    enum Bound {
        AT_MOST("<="),
        BELOW("<"),
        AT_LEAST(">=");

        private final String sign;

        Bound(String sign) {
            this.sign = sign;
        }
    }

    public static Goal atMost(double value) {
        return new Goal(Bound.AT_MOST, value);
    }

    public static Goal below(double value) {
        return new Goal(Bound.BELOW, value);
    }

    public static Goal atLeast(double value) {
        return new Goal(Bound.AT_LEAST, value);
    }

    public boolean isMetBy(double measured) {
        return switch (bound) {
            case AT_MOST -> measured <= value;
            case BELOW -> measured < value;
            case AT_LEAST -> measured >= value;
        };
    }

    /** For example {@code <= 1.5}. */
    @Override
    public String toString() {
        return bound.sign + " " + BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }
}
