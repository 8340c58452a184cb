package io.fastdp.agent.http.template;

import java.util.List;

/** A parsed Go template, as given to {@code fastdp report -f}. Only a subset of Go's syntax is supported. Immutable. */
public final class Template {
    private final List<TemplateNode> nodes;

    private Template(List<TemplateNode> nodes) {
        this.nodes = nodes;
    }

    /**
     * Parses a template.
     *
     * @throws TemplateException with {@link TemplateException#isSyntax()} for anything outside the supported part
     */
    public static Template parse(String text) throws TemplateException {
        return new Template(TemplateParser.nodes(text));
    }

    /**
     * Executes the template on a value.
     *
     * @throws TemplateException if the template refers to a missing field or exceeds a limit
     */
    public String print(Object report) throws TemplateException {
        Object root = TemplateValues.of(report);
        TemplateExecution run = new TemplateExecution(root);
        run.printAll(nodes, root);
        return run.output();
    }
}
