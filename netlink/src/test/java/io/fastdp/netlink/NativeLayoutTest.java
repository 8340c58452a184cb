package io.fastdp.netlink;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the constants and struct layouts that this module passes to the C library with the C headers of each
 * architecture. The values in the Java classes become static assertions, which that architecture's compiler checks.
 */
class NativeLayoutTest {
    /** The names of Java constants that are also the names of C constants. */
    private static final Pattern C_NAME = Pattern.compile("(AF|SOCK|SOL|SO|NETLINK|MSG|EFD|O|CLONE|LOCK|NS|ETH|ETHTOOL"
            + "|PACKET|TP_STATUS|IPPROTO|IP_PMTUDISC)_\\w+|IP(V6)?_(MTU\\w*|V6ONLY)|UDP_(GRO|SEGMENT)|POLLIN|SIOC\\w+"
            + "|E(INTR|IO|INVAL|MSGSIZE)");

    /** A Java constant in native-layout.c, such as {@code $packet.PacketPoll.EVENTS}. */
    private static final Pattern REFERENCE = Pattern.compile("\\$([\\w.]+)\\.(\\w+)");

    private static final Path SOURCES = Path.of("src/main/java/io/fastdp/netlink");

    @ParameterizedTest
    @ValueSource(strings = {"x86_64-linux-gnu-gcc", "aarch64-linux-gnu-gcc"})
    void constantsAndLayoutsAreThoseOfTheHeaders(String compiler, @TempDir Path folder) throws Exception {
        KernelAccess.requirePrograms(compiler);
        String layouts = REFERENCE
                .matcher(Files.readString(Path.of("src/test/resources/native-layout.c")))
                .replaceAll(NativeLayoutTest::resolve);
        List<String> constants = namedConstants();
        Path source = Files.writeString(folder.resolve("layout.c"), layouts + String.join("\n", constants));

        Process process = new ProcessBuilder(compiler, "-std=gnu11", "-fsyntax-only", source.toString())
                .redirectErrorStream(true)
                .start();
        String errors = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(errors).isZero();
        assertThat(constants).contains("SAME(O_CLOEXEC, 524288);", "SAME(UDP_GRO, 104);", "SAME(EAGAIN, 11);");
    }

    /** Returns an assertion for each error number, and for each C constant in a class that calls {@link LibC}. */
    private static List<String> namedConstants() throws IOException, ReflectiveOperationException {
        List<String> assertions = new ArrayList<>();
        for (String name : nativeClasses()) {
            for (Field field : type(name).getDeclaredFields()) {
                boolean isNamed = C_NAME.matcher(field.getName()).matches() || field.getType() == Errno.class;
                if (isNamed && Modifier.isStatic(field.getModifiers())) {
                    assertions.add("SAME(%s, %d);".formatted(field.getName(), value(field)));
                }
            }
        }
        return assertions;
    }

    private static List<String> nativeClasses() throws IOException {
        List<String> names = new ArrayList<>(List.of("Errno", "packet.FrameBatch"));
        try (Stream<Path> files = Files.walk(SOURCES)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = SOURCES.relativize(file).toString().replace(".java", "");
                if (!name.endsWith("package-info") && Files.readString(file).contains("LibC")) {
                    names.add(name.replace('/', '.'));
                }
            }
        }
        return names;
    }

    private static String resolve(MatchResult reference) {
        try {
            return String.valueOf(value(type(reference.group(1)).getDeclaredField(reference.group(2))));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("native-layout.c names no constant: " + reference.group(), e);
        }
    }

    private static Class<?> type(String name) throws ClassNotFoundException {
        return Class.forName("io.fastdp.netlink." + name);
    }

    private static long value(Field field) throws IllegalAccessException {
        field.setAccessible(true);
        Object value = field.get(null);
        if (value instanceof Short bits) {
            return Short.toUnsignedLong(bits);
        }
        return value instanceof Errno errno ? errno.number() : ((Number) value).longValue();
    }
}
