package io.moldau.docker;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/// Reduces jars to the signatures of the Java API. The result is small enough to be kept for each release.
final class ApiStubs {

    /// CONTRIBUTING.md has the same list.
    private static final Pattern API = Pattern.compile("io/moldau/("
            + "(common|wire|junit|testcontainers)/.*"
            + "|(ops/Main|ops/cli/Tool|broker/Node|broker/config/NodeConfig|log/dir/LogDirs|log/PartitionLog)(\\$.*)?"
            + ")\\.class");

    private static final Pattern ANONYMOUS_OR_LOCAL = Pattern.compile("\\$\\d");
    private static final int VISIBLE = ClassFile.ACC_PUBLIC | ClassFile.ACC_PROTECTED;
    private static final LocalDateTime FIXED_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    private static final ClassTransform SIGNATURES = ClassTransform.dropping(element -> switch (element) {
                case MethodModel method -> (method.flags().flagsMask() & VISIBLE) == 0;
                case FieldModel field -> (field.flags().flagsMask() & VISIBLE) == 0;
                default -> false;
            })
            .andThen(ClassTransform.transformingMethods(MethodTransform.dropping(CodeModel.class::isInstance)));

    private ApiStubs() {}

    static Path write(List<Path> jars, Path target) throws IOException {
        var classFiles = ClassFile.of(ClassFile.ConstantPoolSharingOption.NEW_POOL);
        Map<String, byte[]> stubs = new TreeMap<>();
        for (Path jar : jars) {
            try (var zip = new ZipFile(jar.toFile())) {
                for (ZipEntry entry : Collections.list(zip.entries())) {
                    String name = entry.getName();
                    if (API.matcher(name).matches()
                            && !ANONYMOUS_OR_LOCAL.matcher(name).find()) {
                        var model = classFiles.parse(zip.getInputStream(entry).readAllBytes());
                        stubs.put(name, classFiles.transformClass(model, SIGNATURES));
                    }
                }
            }
        }
        try (var out = new ZipOutputStream(Files.newOutputStream(target))) {
            for (var stub : stubs.entrySet()) {
                var entry = new ZipEntry(stub.getKey());
                entry.setTimeLocal(FIXED_TIME);
                out.putNextEntry(entry);
                out.write(stub.getValue());
            }
        }
        return target;
    }
}
