package io.moldau.metadata.quorum.ratis;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodModel;
import java.lang.classfile.TypeKind;
import java.util.List;

/// A safeguard that is taken out of the compiled classes, so that nothing in the product knows of it. Each is a list
/// of methods that do nothing and return true or the largest number.
enum PlantedQuorumBug {
    /// A voter with an empty disk votes and stands at once.
    EMPTY_VOTER_VOTES("admission.Admission.mayVoteFor", "admission.Admission.mayFollow"),
    /// A follower confirms repeated entries that are only in its memory.
    CONFIRMS_BEFORE_FSYNC("ratis.LogWrites.awaitTurn", "ratis.OwnLog.flushed");

    private static final String PACKAGE = "io.moldau.metadata.quorum.";

    private final String first;
    private final String second;

    PlantedQuorumBug(String first, String second) {
        this.first = PACKAGE + first;
        this.second = PACKAGE + second;
    }

    /// Loads Moldau once more with this bug, and Ratis too, which finds our transport by its class name.
    ClassLoader loader() {
        return new ClassLoader(PlantedQuorumBug.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                boolean again = name.startsWith("io.moldau.")
                        || (name.startsWith("org.apache.ratis.") && !name.startsWith("org.apache.ratis.thirdparty."));
                if (!again) {
                    return super.loadClass(name, resolve);
                }
                synchronized (getClassLoadingLock(name)) {
                    Class<?> loaded = findLoadedClass(name);
                    return loaded != null ? loaded : findClass(name);
                }
            }

            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                    if (in == null) {
                        throw new ClassNotFoundException(name);
                    }
                    byte[] bytes = planted(name, in.readAllBytes());
                    return defineClass(name, bytes, 0, bytes.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        };
    }

    private byte[] planted(String className, byte[] bytes) {
        List<String> methods = List.of(first, second);
        if (methods.stream().noneMatch(method -> method.startsWith(className + "."))) {
            return bytes;
        }
        ClassFile file = ClassFile.of();
        return file.transformClass(file.parse(bytes), (builder, element) -> {
            if (element instanceof MethodModel method
                    && methods.contains(className + "." + method.methodName().stringValue())) {
                builder.withMethodBody(
                        method.methodName(),
                        method.methodType(),
                        method.flags().flagsMask(),
                        code -> stub(
                                code, TypeKind.from(method.methodTypeSymbol().returnType())));
            } else {
                builder.with(element);
            }
        });
    }

    private static void stub(CodeBuilder code, TypeKind result) {
        switch (result) {
            case VOID -> code.return_();
            case BOOLEAN -> code.iconst_1().ireturn();
            case LONG -> code.loadConstant(Long.MAX_VALUE).lreturn();
            default -> throw new IllegalArgumentException("no stub returns " + result);
        }
    }
}
