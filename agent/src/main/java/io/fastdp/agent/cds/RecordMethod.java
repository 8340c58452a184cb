package io.fastdp.agent.cds;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** Writes a record's {@code equals}, {@code hashCode} or {@code toString} with the results of {@link java.lang.runtime.ObjectMethods}. */
final class RecordMethod {
    private static final Type OBJECT = Type.getType(Object.class);
    private static final Type OBJECTS = Type.getType(Objects.class);
    private static final Type BUILDER = Type.getType(StringBuilder.class);
    private static final Method APPEND = Method.getMethod("StringBuilder append(Object)");

    private final MethodNode method;
    private final GeneratorAdapter code;
    private final Type self;
    private final List<Handle> components;

    private RecordMethod(MethodNode method, InvokeDynamicInsnNode site) {
        this.method = method;
        code = new GeneratorAdapter(method, method.access, method.name, method.desc);
        self = (Type) site.bsmArgs[0];
        components = Arrays.stream(site.bsmArgs).skip(2).map(Handle.class::cast).toList();
    }

    static boolean replaces(InvokeDynamicInsnNode site) {
        return site.bsm.getOwner().equals("java/lang/runtime/ObjectMethods");
    }

    static void replaceBody(MethodNode method, InvokeDynamicInsnNode site) {
        method.instructions.clear();
        method.localVariables = null;
        var writer = new RecordMethod(method, site);
        switch (site.name) {
            case "equals" -> writer.writeEquals();
            case "hashCode" -> writer.writeHashCode();
            case "toString" -> writer.writeToString();
            default -> throw new IllegalArgumentException("a record has no generated method " + site.name);
        }
        writer.code.returnValue();
    }

    private void writeEquals() {
        var same = new Label();
        var differs = new Label();
        code.loadThis();
        code.loadArg(0);
        code.ifCmp(OBJECT, GeneratorAdapter.EQ, same);
        code.loadArg(0);
        code.instanceOf(self);
        code.ifZCmp(GeneratorAdapter.EQ, differs);
        for (Handle component : components) {
            code.loadThis();
            Type type = load(component);
            code.loadArg(0);
            code.checkCast(self);
            load(component);
            if (!LambdaClass.isPrimitive(type)) {
                code.invokeStatic(OBJECTS, Method.getMethod("boolean equals(Object, Object)"));
                code.ifZCmp(GeneratorAdapter.EQ, differs);
            } else {
                code.invokeStatic(wrapper(type), new Method("compare", Type.INT_TYPE, new Type[] {type, type}));
                code.ifZCmp(GeneratorAdapter.NE, differs);
            }
        }
        code.mark(same);
        method.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        code.push(true);
        code.returnValue();
        code.mark(differs);
        method.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        code.push(false);
    }

    private void writeHashCode() {
        code.push(0);
        for (Handle component : components) {
            code.push(31);
            code.math(GeneratorAdapter.MUL, Type.INT_TYPE);
            code.loadThis();
            Type type = load(component);
            var hash =
                    new Method("hashCode", Type.INT_TYPE, new Type[] {LambdaClass.isPrimitive(type) ? type : OBJECT});
            code.invokeStatic(LambdaClass.isPrimitive(type) ? wrapper(type) : OBJECTS, hash);
            code.math(GeneratorAdapter.ADD, Type.INT_TYPE);
        }
    }

    private void writeToString() {
        code.newInstance(BUILDER);
        code.dup();
        code.push(self);
        code.invokeVirtual(Type.getType(Class.class), Method.getMethod("String getSimpleName()"));
        code.invokeConstructor(BUILDER, Method.getMethod("void <init>(String)"));
        append("[");
        String separator = "";
        for (Handle component : components) {
            append(separator + component.getName() + "=");
            code.loadThis();
            code.valueOf(load(component));
            code.invokeVirtual(BUILDER, APPEND);
            separator = ", ";
        }
        append("]");
        code.invokeVirtual(BUILDER, Method.getMethod("String toString()"));
    }

    private void append(String text) {
        code.push(text);
        code.invokeVirtual(BUILDER, APPEND);
    }

    /** Replaces the record on the stack with one of its components, and returns the component's type. */
    private Type load(Handle component) {
        Type type = Type.getType(component.getDesc());
        code.getField(self, component.getName(), type);
        return type;
    }

    private static Type wrapper(Type primitive) {
        return Type.getType(
                switch (primitive.getSort()) {
                    case Type.BOOLEAN -> Boolean.class;
                    case Type.BYTE -> Byte.class;
                    case Type.CHAR -> Character.class;
                    case Type.SHORT -> Short.class;
                    case Type.LONG -> Long.class;
                    case Type.FLOAT -> Float.class;
                    case Type.DOUBLE -> Double.class;
                    default -> Integer.class;
                });
    }
}
