package io.fastdp.agent.http.template;

import java.util.List;

/** A node in the syntax tree of a Go template: literal text, an output action, a conditional or a loop. Immutable. */
sealed interface TemplateNode {
    void print(TemplateExecution run, Object dot) throws TemplateException;

    /** Literal text. */
    record Text(String text) implements TemplateNode {
        @Override
        public void print(TemplateExecution run, Object dot) throws TemplateException {
            run.append(text);
        }
    }

    /** {@code {{expression}}}. */
    record Output(Expression expression) implements TemplateNode {
        @Override
        public void print(TemplateExecution run, Object dot) throws TemplateException {
            run.append(TemplateValues.text(expression.value(run, dot)));
        }
    }

    /** {@code {{if}}} and, when the value becomes the dot, {@code {{with}}}. */
    record Choice(Expression condition, boolean setsDot, List<TemplateNode> then, List<TemplateNode> otherwise)
            implements TemplateNode {
        @Override
        public void print(TemplateExecution run, Object dot) throws TemplateException {
            Object value = condition.value(run, dot);
            if (TemplateValues.truth(value)) {
                run.printAll(then, setsDot ? value : dot);
            } else {
                run.printAll(otherwise, dot);
            }
        }
    }

    /** {@code {{range}}}. */
    record Range(Expression over, List<TemplateNode> body, List<TemplateNode> otherwise) implements TemplateNode {
        @Override
        public void print(TemplateExecution run, Object dot) throws TemplateException {
            Object value = over.value(run, dot);
            List<Object> elements = TemplateValues.isNil(value)
                    ? List.of()
                    : TemplateValues.elements(value)
                            .orElseThrow(() -> TemplateException.execution(
                                    "range can't iterate over " + TemplateValues.text(value)));
            for (Object element : elements) {
                run.printAll(body, element);
            }
            if (elements.isEmpty()) {
                run.printAll(otherwise, dot);
            }
        }
    }
}
