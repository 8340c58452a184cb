package io.fastdp.agent.http.template;

import io.fastdp.base.json.JsonWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The built-in functions that a Go template for the report may call. */
enum TemplateFunction {
    JSON,
    LEN,
    INDEX,
    EQ,
    NE,
    NOT,
    AND,
    OR,
    PRINT,
    PRINTLN;

    static Optional<TemplateFunction> named(String name) {
        return Stream.of(values()).filter(each -> each.word().equals(name)).findFirst();
    }

    private String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    Object apply(List<Object> arguments) throws TemplateException {
        return switch (this) {
            case JSON -> JsonWriter.goCompact(only(arguments));
            case LEN -> length(only(arguments));
            case INDEX -> index(arguments);
            case EQ -> equal(arguments);
            case NE -> !equal(arguments);
            case NOT -> !TemplateValues.truth(only(arguments));
            case AND -> chosen(arguments, false);
            case OR -> chosen(arguments, true);
            case PRINT -> joined(arguments, "");
            case PRINTLN -> joined(arguments, " ") + "\n";
        };
    }

    private Object only(List<Object> arguments) throws TemplateException {
        if (arguments.size() != 1) {
            throw wrongCount(arguments, "1");
        }
        return arguments.get(0);
    }

    private TemplateException wrongCount(List<Object> arguments, String want) {
        return TemplateException.execution(
                "wrong number of args for " + word() + ": want " + want + " got " + arguments.size());
    }

    private static Object length(Object value) throws TemplateException {
        if (value instanceof String text) {
            return text.length();
        }
        return TemplateValues.elements(value)
                .map(List::size)
                .orElseThrow(() -> TemplateException.execution("error calling len: value has no length"));
    }

    private Object index(List<Object> arguments) throws TemplateException {
        if (arguments.isEmpty()) {
            throw wrongCount(arguments, "at least 1");
        }
        Object value = arguments.get(0);
        for (Object key : arguments.subList(1, arguments.size())) {
            value = key instanceof String name ? named(value, name) : numbered(value, key);
        }
        return value;
    }

    private static Object named(Object value, String name) throws TemplateException {
        return TemplateValues.field(value, name)
                .orElseThrow(() -> TemplateException.execution("error calling index: no entry " + name));
    }

    private static Object numbered(Object value, Object key) throws TemplateException {
        List<Object> elements = TemplateValues.elements(value)
                .orElseThrow(() -> TemplateException.execution("error calling index: value is no list"));
        if (!(key instanceof Number number) || number.longValue() < 0 || number.longValue() >= elements.size()) {
            throw TemplateException.execution("error calling index: index out of range: " + key);
        }
        return elements.get(number.intValue());
    }

    private boolean equal(List<Object> arguments) throws TemplateException {
        if (arguments.size() < 2) {
            throw wrongCount(arguments, "at least 2");
        }
        String first = TemplateValues.text(arguments.get(0));
        return arguments.subList(1, arguments.size()).stream()
                .anyMatch(other -> TemplateValues.text(other).equals(first));
    }

    private Object chosen(List<Object> arguments, boolean wanted) throws TemplateException {
        if (arguments.isEmpty()) {
            throw wrongCount(arguments, "at least 1");
        }
        for (Object argument : arguments) {
            if (TemplateValues.truth(argument) == wanted) {
                return argument;
            }
        }
        return arguments.getLast();
    }

    private static String joined(List<Object> arguments, String separator) {
        StringBuilder text = new StringBuilder();
        for (Object argument : arguments) {
            text.append(text.isEmpty() ? "" : separator).append(TemplateValues.text(argument));
        }
        return text.toString();
    }
}
