package io.fastdp.agent.http.template;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** An expression in a Go template: a literal, a field path or a function call. Immutable. */
sealed interface Expression {
    Object value(TemplateExecution run, Object dot) throws TemplateException;

    /** A string, number or boolean literal. */
    record Literal(Object constant) implements Expression {
        @Override
        public Object value(TemplateExecution run, Object dot) {
            return constant;
        }
    }

    /** {@code .A.B}, {@code $.A}, {@code .}. */
    record FieldPath(boolean fromRoot, List<String> names, String written) implements Expression {
        static FieldPath parse(String path) {
            boolean fromRoot = path.startsWith("$");
            List<String> names = Splitter.on('.').omitEmptyStrings().splitToList(path.substring(fromRoot ? 1 : 0));
            return new FieldPath(fromRoot, names, path);
        }

        @Override
        public Object value(TemplateExecution run, Object dot) throws TemplateException {
            return run.walk(fromRoot ? run.root() : dot, names, written);
        }
    }

    /** Fields of a parenthesised value: {@code (index .A 0).B}. */
    record FieldOf(Expression inner, FieldPath path) implements Expression {
        @Override
        public Object value(TemplateExecution run, Object dot) throws TemplateException {
            return run.walk(inner.value(run, dot), path.names(), path.written());
        }
    }

    /** A function and its arguments; a pipe's value is appended as the last one. */
    record Call(TemplateFunction function, List<Expression> arguments) implements Expression {
        @Override
        public Object value(TemplateExecution run, Object dot) throws TemplateException {
            List<Object> values = new ArrayList<>();
            for (Expression argument : arguments) {
                values.add(argument.value(run, dot));
            }
            return function.apply(values);
        }

        /** This call with a pipe's value as its last argument. */
        Call piped(Expression last) {
            return new Call(
                    function, Stream.concat(arguments.stream(), Stream.of(last)).toList());
        }
    }
}
