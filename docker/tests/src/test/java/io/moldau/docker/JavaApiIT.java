package io.moldau.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// japicmp compares the Java API with that of each release. This module is the first to see all of it.
/// `-Dmoldau.api.store=COMMIT` stores the present API as a release.
@RunsIn({Part.CI, Part.RELEASE})
class JavaApiIT {

    private static final Path RELEASES = Checkout.DOCKER.resolve("tests/src/test/api");
    private static final List<String> CLASS_PATH =
            List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));

    /// Two interfaces got other abstract methods between level 0 and level 1. Programs implement them in both
    /// forms, and the later one stays.
    private static final Pattern CHANGED_AFTER_LEVEL_0 = Pattern.compile(
            "SoundRecords: METHOD_(REMOVED .*fetch\\(io.moldau.log.PartitionLog|ADDED_TO_INTERFACE .*\\.fetch\\()"
                    + "|NodeToController: METHOD_(ABSTRACT_NOW_DEFAULT|ADDED_TO_INTERFACE .*\\.call\\()");

    private static final Set<String> LEVEL_0 = Set.of("0a734be9.jar", "e5ebc824.jar");

    @TempDir
    private static Path folder;

    private static List<Path> ourJars;
    private static Path current;

    @BeforeAll
    static void readTheBuild() throws IOException {
        ourJars = CLASS_PATH.stream()
                .map(Path::of)
                .filter(entry -> entry.toString().matches(".*(?<!-tests)\\.jar"))
                .toList();
        current = ApiStubs.write(ourJars, folder.resolve("current.jar"));
        String release = System.getProperty("moldau.api.store");
        if (release != null) {
            Files.copy(current, RELEASES.resolve(release + ".jar"));
        }
    }

    static List<Path> releases() throws IOException {
        try (var files = Files.list(RELEASES)) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void programsWrittenAgainstAReleaseStillCompileAndLink(Path release) {
        boolean isLevel0 = LEVEL_0.contains(release.getFileName().toString());

        assertThat(breaks(release, current))
                .filteredOn(change ->
                        !(isLevel0 && CHANGED_AFTER_LEVEL_0.matcher(change).find()))
                .as("changes that break the API of %s; keep the old member and deprecate it", release.getFileName())
                .isEmpty();
    }

    @Test
    void theApiOfTheLatestFormatLevelIsStored() throws IOException {
        var levels = new ArrayList<String>();
        for (Path release : releases()) {
            try (var stubs = new ZipFile(release.toFile())) {
                if (stubs.getEntry("io/moldau/common/MoldauVersion.class") instanceof ZipEntry entry) {
                    ClassFile.of()
                            .parse(stubs.getInputStream(entry).readAllBytes())
                            .fields()
                            .forEach(field -> levels.add(field.fieldName().stringValue()));
                }
            }
        }

        assertThat(levels).as("store the API with -Dmoldau.api.store=COMMIT").contains(MoldauVersion.LATEST.name());
    }

    @Test
    void aRemovedClassIsReported() throws IOException {
        var withoutTheLog = ourJars.stream()
                .filter(jar -> !jar.getFileName().toString().startsWith("log-"))
                .toList();

        assertThat(breaks(current, ApiStubs.write(withoutTheLog, folder.resolve("reduced.jar"))))
                .anyMatch(change -> change.startsWith("io.moldau.log.PartitionLog:") && change.contains("REMOVED"));
    }

    @Test
    void typesThatCallersConstructOrReadAreGuarded() throws IOException {
        try (var stubs = new ZipFile(current.toFile())) {
            assertThat(stubs.stream().map(ZipEntry::getName))
                    .contains(
                            "io/moldau/broker/NodeServices.class",
                            "io/moldau/broker/NodeView$Broker.class",
                            "io/moldau/broker/lifecycle/StartException.class",
                            "io/moldau/log/storage/CorruptLogException.class",
                            "io/moldau/log/LogConfig.class",
                            "io/moldau/log/AppendOutcome$Appended.class",
                            "io/moldau/metadata/image/TopicImage.class")
                    .doesNotContain("io/moldau/broker/BrokerAssembly.class");
        }
    }

    private static List<String> breaks(Path older, Path newer) {
        var options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setNoAnnotations(true);
        options.getClassPathEntries().addAll(CLASS_PATH);
        List<String> breaks = new ArrayList<>();
        for (JApiClass type : new JarArchiveComparator(options)
                .compare(new JApiCmpArchive(older.toFile(), "old"), new JApiCmpArchive(newer.toFile(), "new"))) {
            if (type.getChangeStatus() == JApiChangeStatus.NEW) {
                // It breaks no program, but japicmp reports the methods that a stub without members does not implement.
                continue;
            }
            Stream.of(
                            List.of(type, type.getSuperclass()),
                            type.getInterfaces(),
                            type.getConstructors(),
                            type.getMethods(),
                            type.getFields())
                    .<JApiCompatibility>flatMap(List::stream)
                    .forEach(part -> part.getCompatibilityChanges().stream()
                            .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                            .forEach(change ->
                                    breaks.add(type.getFullyQualifiedName() + ": " + change.getType() + " " + part)));
        }
        return breaks;
    }
}
