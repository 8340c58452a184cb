package io.fastdp.agent.cds;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * A step of the build that replaces {@code invokedynamic} in fastdp's own jars with ordinary code. A class data archive
 * holds such code ready to run, whereas the JVM links each lambda and each method of a record anew at every start (ADR 16).
 */
public final class Desugaring {
    private static final String CLASS = ".class";

    /** All entries get this time, so that the same input gives the same jar. */
    private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2026, 1, 1, 0, 0);

    private Desugaring() {}

    /** Rewrites each of these jars in place. None of them may be on the class path. */
    public static void main(String... jars) throws IOException {
        for (String jar : jars) {
            write(Path.of(jar), desugar(read(Path.of(jar))));
        }
    }

    /** Takes and returns the files of a jar by their names. They must include the nest host of each class. */
    static Map<String, byte[]> desugar(Map<String, byte[]> files) {
        Map<String, ClassNode> classes = new LinkedHashMap<>();
        files.forEach((name, content) -> {
            if (name.endsWith(CLASS)) {
                var type = new ClassNode();
                new ClassReader(content).accept(type, 0);
                classes.put(type.name, type);
            }
        });
        List.copyOf(classes.values()).forEach(type -> desugar(type, classes));
        Map<String, byte[]> result = new LinkedHashMap<>(files);
        classes.forEach((name, type) -> {
            var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
            type.accept(writer);
            result.put(name + CLASS, writer.toByteArray());
        });
        return result;
    }

    private static void desugar(ClassNode type, Map<String, ClassNode> classes) {
        ClassNode host = type.nestHostClass == null ? type : Objects.requireNonNull(classes.get(type.nestHostClass));
        int lambdas = 0;
        for (MethodNode method : type.methods) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                if (!(instruction instanceof InvokeDynamicInsnNode site)) {
                    continue;
                }
                if (RecordMethod.replaces(site)) {
                    RecordMethod.replaceBody(method, site);
                } else if (LambdaClass.replaces(site)) {
                    var lambda = new LambdaClass(type.name + "$$Lambda" + lambdas++, site);
                    ClassNode generated = lambda.generate(host);
                    classes.put(generated.name, generated);
                    method.instructions.set(site, lambda.creation());
                }
            }
        }
    }

    private static Map<String, byte[]> read(Path jar) throws IOException {
        Map<String, byte[]> files = new LinkedHashMap<>();
        try (var zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                try (InputStream content = zip.getInputStream(entry)) {
                    files.put(entry.getName(), content.readAllBytes());
                }
            }
        }
        return files;
    }

    private static void write(Path jar, Map<String, byte[]> files) throws IOException {
        try (var zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)))) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                var entry = new ZipEntry(file.getKey());
                entry.setTimeLocal(ENTRY_TIME);
                zip.putNextEntry(entry);
                zip.write(file.getValue());
            }
        }
    }
}
