package io.fastdp.tests.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Injects a {@link NodePair} into the tests of a class. Classes with the same flags share one pair, because starting
 * two agents takes longer than most tests. A test must therefore undo its changes, although its pods are removed
 * automatically. After a failure the next test gets a new pair.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(SharedPair.Network.class)
public @interface SharedPair {

    String PASSWORD = "--password=wfvAwt7sj";

    /** Trusts the third node, whose traffic is then not encrypted. */
    String TRUSTED = "--trusted-subnets=172.17.0.13/32";

    /** Flags for both agents, in addition to the defaults. */
    String[] value() default {};

    /** The running pair. There is at most one, because all labs use the same node names. */
    final class Network implements ParameterResolver, AfterTestExecutionCallback {

        private static Optional<NodePair> running = Optional.empty();
        private static List<String> flags = List.of();
        private static Class<?> lastUser = Object.class;

        /** Whether the running pair has the flags that this class needs. */
        private static boolean suits(Class<?> test) {
            return running.isPresent() && wanted(test).equals(Optional.of(flags));
        }

        /** The flags for this class, if it shares its nodes. */
        private static Optional<List<String>> wanted(Class<?> test) {
            return Optional.ofNullable(test.getAnnotation(SharedPair.class)).map(shared -> List.of(shared.value()));
        }

        /** Closes the running pair, if any. */
        public static void close() {
            Optional<NodePair> ended = running;
            running = Optional.empty();
            ended.ifPresent(NodePair::close);
        }

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == NodePair.class;
        }

        @Override
        public NodePair resolveParameter(ParameterContext parameter, ExtensionContext context) {
            Class<?> test = context.getRequiredTestClass();
            if (!suits(test)) {
                close();
                List<String> needed = wanted(test).orElseThrow();
                NodePair started = NodePair.start(needed.toArray(String[]::new));
                running = Optional.of(started);
                flags = needed;
            } else if (test != lastUser) {
                // The last class may have just lifted a fault that moved the connection to sleeve.
                running.orElseThrow().cluster().awaitFullMesh();
            }
            lastUser = test;
            return running.orElseThrow();
        }

        @Override
        public void afterTestExecution(ExtensionContext context) {
            if (context.getExecutionException().isPresent()) {
                close();
            } else {
                running.ifPresent(NodePair::removeOtherPods);
            }
        }
    }
}
