package io.fastdp.agent.cds;

import java.util.ArrayList;
import java.util.List;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;

/** The class of one lambda or method reference, as {@link java.lang.invoke.LambdaMetafactory#metafactory} specifies it. */
final class LambdaClass {
    private static final Type OBJECT = Type.getType(Object.class);
    private static final String INSTANCE = "INSTANCE";
    private static final String FACTORY = "create$";

    private final Type self;
    private final InvokeDynamicInsnNode site;
    private final Type implemented;
    private final Type[] captured;

    LambdaClass(String name, InvokeDynamicInsnNode site) {
        this.self = Type.getObjectType(name);
        this.site = site;
        this.implemented = Type.getReturnType(site.desc);
        this.captured = Type.getArgumentTypes(site.desc);
    }

    /** A lambda that is serializable or needs bridge methods has another bootstrap method, and stays as it is. */
    static boolean replaces(InvokeDynamicInsnNode site) {
        return site.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                && site.bsm.getName().equals("metafactory");
    }

    /** The instruction that takes the place of the call site. A lambda that captures nothing has a single instance. */
    AbstractInsnNode creation() {
        return captured.length == 0
                ? new FieldInsnNode(Opcodes.GETSTATIC, self.getInternalName(), INSTANCE, implemented.getDescriptor())
                : new MethodInsnNode(Opcodes.INVOKESTATIC, self.getInternalName(), FACTORY, site.desc);
    }

    /** Returns the class, and adds it to the host's nest, whose private methods it calls. */
    ClassNode generate(ClassNode nestHost) {
        var type = new ClassNode();
        int access = Opcodes.ACC_FINAL | Opcodes.ACC_SUPER | Opcodes.ACC_SYNTHETIC;
        String[] interfaces = {implemented.getInternalName()};
        type.visit(nestHost.version, access, self.getInternalName(), null, OBJECT.getInternalName(), interfaces);
        type.visitNestHost(nestHost.name);
        nestHost.visitNestMember(type.name);
        addFactory(type, addConstructor(type));
        addInterfaceMethod(type);
        return type;
    }

    private Method addConstructor(ClassNode type) {
        var constructor = new Method("<init>", Type.VOID_TYPE, captured);
        var code = new GeneratorAdapter(Opcodes.ACC_PRIVATE, constructor, null, null, type);
        code.loadThis();
        code.invokeConstructor(OBJECT, Method.getMethod("void <init>()"));
        for (int i = 0; i < captured.length; i++) {
            type.visitField(Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL, field(i), captured[i].getDescriptor(), null, null);
            code.loadThis();
            code.loadArg(i);
            code.putField(self, field(i), captured[i]);
        }
        code.returnValue();
        return constructor;
    }

    private void addFactory(ClassNode type, Method constructor) {
        Method factory = captured.length == 0 ? Method.getMethod("void <clinit>()") : new Method(FACTORY, site.desc);
        var code = new GeneratorAdapter(Opcodes.ACC_STATIC, factory, null, null, type);
        code.newInstance(self);
        code.dup();
        code.loadArgs();
        code.invokeConstructor(self, constructor);
        if (captured.length == 0) {
            type.visitField(Opcodes.ACC_STATIC | Opcodes.ACC_FINAL, INSTANCE, implemented.getDescriptor(), null, null);
            code.putStatic(self, INSTANCE, implemented);
        }
        code.returnValue();
    }

    private void addInterfaceMethod(ClassNode type) {
        Type erased = (Type) site.bsmArgs[0];
        Handle target = (Handle) site.bsmArgs[1];
        Type[] instantiated = ((Type) site.bsmArgs[2]).getArgumentTypes();
        var code = new GeneratorAdapter(
                Opcodes.ACC_PUBLIC, new Method(site.name, erased.getDescriptor()), null, null, type);
        Type owner = Type.getObjectType(target.getOwner());
        List<Type> parameters = new ArrayList<>(List.of(Type.getArgumentTypes(target.getDesc())));
        Type result = Type.getReturnType(target.getDesc());
        if (target.getTag() == Opcodes.H_NEWINVOKESPECIAL) {
            code.newInstance(owner);
            code.dup();
            result = owner;
        } else if (target.getTag() != Opcodes.H_INVOKESTATIC) {
            parameters.add(0, owner);
        }
        for (int i = 0; i < captured.length; i++) {
            code.loadThis();
            code.getField(self, field(i), captured[i]);
        }
        for (int i = 0; i < instantiated.length; i++) {
            code.loadArg(i);
            convert(code, erased.getArgumentTypes()[i], instantiated[i]);
            convert(code, instantiated[i], parameters.get(captured.length + i));
        }
        code.visitMethodInsn(
                opcode(target), target.getOwner(), target.getName(), target.getDesc(), target.isInterface());
        if (erased.getReturnType().getSort() != Type.VOID) {
            convert(code, result, erased.getReturnType());
        }
        code.returnValue();
    }

    /** The compiler turns {@code super::method} into a lambda, so no target needs a non-virtual call. */
    private static int opcode(Handle target) {
        return switch (target.getTag()) {
            case Opcodes.H_NEWINVOKESPECIAL -> Opcodes.INVOKESPECIAL;
            case Opcodes.H_INVOKESTATIC -> Opcodes.INVOKESTATIC;
            default -> target.isInterface() ? Opcodes.INVOKEINTERFACE : Opcodes.INVOKEVIRTUAL;
        };
    }

    private static void convert(GeneratorAdapter code, Type from, Type to) {
        if (isPrimitive(from) && isPrimitive(to)) {
            code.cast(from, to);
        } else if (isPrimitive(from)) {
            code.valueOf(from);
        } else if (isPrimitive(to) && from.equals(Type.getType(Character.class))) {
            // The other wrappers are unboxed as a Number, which also widens them.
            code.unbox(Type.CHAR_TYPE);
            code.cast(Type.CHAR_TYPE, to);
        } else if (isPrimitive(to)) {
            code.unbox(to);
        } else if (!from.equals(to)) {
            code.checkCast(to);
        }
    }

    static boolean isPrimitive(Type type) {
        return type.getSort() != Type.OBJECT && type.getSort() != Type.ARRAY;
    }

    private static String field(int index) {
        return "captured" + index;
    }
}
