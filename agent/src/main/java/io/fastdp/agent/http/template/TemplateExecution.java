package io.fastdp.agent.http.template;

import java.util.List;
import java.util.Optional;

/**
 * The state of one execution of a Go template. Steps and output are limited, so that nested ranges cannot stall the
 * agent. Single use.
 */
final class TemplateExecution {
    private static final int MAX_OUTPUT = 16 << 20;
    private static final int MAX_STEPS = 500_000;

    private final Object root;
    private final StringBuilder out = new StringBuilder();
    private int steps;

    TemplateExecution(Object root) {
        this.root = root;
    }

    Object root() {
        return root;
    }

    String output() {
        return out.toString();
    }

    void append(String text) throws TemplateException {
        if (out.length() + text.length() > MAX_OUTPUT) {
            throw TemplateException.execution("output exceeds " + MAX_OUTPUT + " characters");
        }
        out.append(text);
    }

    void printAll(List<TemplateNode> nodes, Object dot) throws TemplateException {
        for (TemplateNode node : nodes) {
            if (++steps > MAX_STEPS) {
                throw TemplateException.execution("more than " + MAX_STEPS + " steps");
            }
            node.print(this, dot);
        }
    }

    Object walk(Object from, List<String> names, String written) throws TemplateException {
        Object value = from;
        for (String name : names) {
            if (TemplateValues.isNil(value)) {
                throw TemplateException.execution("at <" + written + ">: nil pointer evaluating field ." + name);
            }
            Optional<Object> field = TemplateValues.field(value, name);
            if (field.isEmpty()) {
                throw TemplateException.execution("at <" + written + ">: can't evaluate field " + name);
            }
            value = field.get();
        }
        return value;
    }
}
