package io.fastdp.controller.forwarding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SealedCasesTest {
    sealed interface Shape {}

    sealed interface Round extends Shape {}

    record Square() implements Shape {}

    record Circle() implements Round {}

    private static final Map.Entry<Class<?>, String> SQUARE = Map.entry(Square.class, "square");
    private static final Map.Entry<Class<?>, String> CIRCLE = Map.entry(Circle.class, "circle");

    @Test
    void aCompleteTableIsAccepted() {
        assertThat(SealedCases.of(Shape.class, List.of(SQUARE, CIRCLE))).containsExactly(SQUARE, CIRCLE);
    }

    @Test
    void aMissingCaseOfANestedTypeIsNamed() {
        assertThatThrownBy(() -> SealedCases.of(Shape.class, List.of(SQUARE))).hasMessage("Circle has no handler");
    }

    @Test
    void aSecondHandlerIsRefused() {
        assertThatThrownBy(() -> SealedCases.of(Shape.class, List.of(SQUARE, CIRCLE, SQUARE)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
