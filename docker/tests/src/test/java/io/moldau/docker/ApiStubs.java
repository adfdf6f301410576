package io.moldau.docker;

import java.io.IOException;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Interfaces;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.SignatureAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// Reduces jars to the signatures of the Java API: the entry points and, transitively, each public type of ours that
/// their signatures name. The result is small enough to be kept for each release.
final class ApiStubs {

    /// CONTRIBUTING.md has the same list.
    private static final Pattern ENTRY_POINT = Pattern.compile("io/moldau/("
            + "(common|wire|junit|testcontainers)/.*"
            + "|(ops/Main|ops/cli/Tool|broker/Node|broker/config/NodeConfig|log/dir/LogDirs|log/PartitionLog"
            + "|broker/lifecycle/StartException|log/storage/\\w+Exception"
            + "|log/storage/NioLogStorage)(\\$.*)?"
            + ")");

    /// Replication, fetching and share delivery, which `NodeView` exposes for the node's own metrics.
    private static final Pattern ENGINE = Pattern.compile("io/moldau/broker/(api|replica|share)/.*");

    private static final Pattern NAMED_TYPE = Pattern.compile("L(io/moldau/[^;<]+)");

    private static final Pattern ANONYMOUS_OR_LOCAL = Pattern.compile("\\$\\d");
    private static final int VISIBLE = ClassFile.ACC_PUBLIC | ClassFile.ACC_PROTECTED;
    private static final LocalDateTime FIXED_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    private static final ClassTransform SIGNATURES = ClassTransform.dropping(element -> switch (element) {
                case MethodModel method -> (method.flags().flagsMask() & VISIBLE) == 0;
                case FieldModel field -> (field.flags().flagsMask() & VISIBLE) == 0;
                default -> false;
            })
            .andThen(ClassTransform.transformingMethods(MethodTransform.dropping(CodeModel.class::isInstance)));

    private static final ClassTransform NAME_ONLY = ClassTransform.dropping(element -> element instanceof MethodModel
            || element instanceof FieldModel
            || element instanceof Interfaces
            || element instanceof SignatureAttribute);

    private static final ClassFile CLASS_FILES = ClassFile.of(ClassFile.ConstantPoolSharingOption.NEW_POOL);

    private ApiStubs() {}

    static Path write(List<Path> jars, Path target) throws IOException {
        try (var out = new ZipOutputStream(Files.newOutputStream(target))) {
            for (var stub : stubs(read(jars)).entrySet()) {
                var entry = new ZipEntry(stub.getKey() + ".class");
                entry.setTimeLocal(FIXED_TIME);
                out.putNextEntry(entry);
                out.write(stub.getValue());
            }
        }
        return target;
    }

    private static Map<String, ClassModel> read(List<Path> jars) throws IOException {
        Map<String, ClassModel> classes = new TreeMap<>();
        for (Path jar : jars) {
            try (var zip = new ZipFile(jar.toFile())) {
                for (ZipEntry entry : Collections.list(zip.entries())) {
                    String name = entry.getName();
                    if (name.startsWith("io/moldau/")
                            && name.endsWith(".class")
                            && !ANONYMOUS_OR_LOCAL.matcher(name).find()) {
                        var model = CLASS_FILES.parse(zip.getInputStream(entry).readAllBytes());
                        classes.put(model.thisClass().asInternalName(), model);
                    }
                }
            }
        }
        return classes;
    }

    private static Map<String, byte[]> stubs(Map<String, ClassModel> classes) {
        Map<String, byte[]> stubs = new TreeMap<>();
        var pending = new ArrayDeque<>(
                classes.keySet().stream().filter(ENTRY_POINT.asMatchPredicate()).toList());
        while (!pending.isEmpty()) {
            String name = pending.remove();
            ClassModel type = classes.get(name);
            if (type != null && !stubs.containsKey(name)) {
                byte[] stub = CLASS_FILES.transformClass(type, isOpaque(type) ? NAME_ONLY : SIGNATURES);
                stubs.put(name, stub);
                if (type.flags().has(AccessFlag.PUBLIC)) {
                    pending.addAll(namedTypes(CLASS_FILES.parse(stub)));
                }
            }
        }
        return stubs;
    }

    /// Of an engine's classes only the names are API; its records, enums and interfaces are guarded whole. The fields
    /// of protobuf messages are guarded by `FormatLevelsTest`.
    private static boolean isOpaque(ClassModel type) {
        String parent = type.superclass().orElseThrow().asInternalName();
        boolean isPlainClass =
                parent.equals("java/lang/Object") && !type.flags().has(AccessFlag.INTERFACE);
        return parent.startsWith("com/google/protobuf/")
                || (isPlainClass
                        && ENGINE.matcher(type.thisClass().asInternalName()).matches());
    }

    /// Supertypes, the cases of a sealed type, and the types, type arguments and exceptions of its members.
    private static List<String> namedTypes(ClassModel stub) {
        var types = new ArrayList<ClassEntry>(stub.interfaces());
        stub.superclass().ifPresent(types::add);
        stub.findAttribute(Attributes.permittedSubclasses()).ifPresent(it -> types.addAll(it.permittedSubclasses()));
        var signatures = new StringBuilder(genericSignature(stub));
        stub.fields().forEach(field -> signatures.append(field.fieldType()).append(genericSignature(field)));
        for (MethodModel method : stub.methods()) {
            signatures.append(method.methodType()).append(genericSignature(method));
            method.findAttribute(Attributes.exceptions()).ifPresent(it -> types.addAll(it.exceptions()));
        }
        return Stream.concat(
                        types.stream().map(ClassEntry::asInternalName),
                        NAMED_TYPE.matcher(signatures).results().map(it -> it.group(1)))
                .toList();
    }

    private static String genericSignature(AttributedElement element) {
        return element.findAttribute(Attributes.signature())
                .map(it -> it.signature().stringValue())
                .orElse("");
    }
}
