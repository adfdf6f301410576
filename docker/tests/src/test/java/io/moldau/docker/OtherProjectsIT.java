package io.moldau.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Maven projects outside this build run the README's examples with the README's dependencies.
@Timeout(1200)
@RunsIn({Part.CI, Part.RELEASE})
class OtherProjectsIT {

    private static final Path PROJECTS = Checkout.DOCKER.resolve("tests/src/test/projects");
    private static final Path REPOSITORY = Path.of(System.getProperty("moldau.maven.repository"));

    /// The artifacts are installed under a version of their own, which leaves a person's installation alone.
    private static final String VERSION = "0-test-" + ProcessHandle.current().pid();

    private static final List<Path> INSTALLED = new ArrayList<>();

    @TempDir
    private Path project;

    @BeforeAll
    static void install() throws IOException {
        install("moldau", Checkout.ROOT, false);
        install("docker", Checkout.DOCKER, false);
        install("moldau-junit-standalone", Checkout.DOCKER.resolve("junit-standalone"), true);
        install("moldau-testcontainers", Checkout.DOCKER.resolve("testcontainers"), true);
    }

    private static void install(String artifact, Path module, boolean hasJar) throws IOException {
        Path directory = Files.createDirectories(
                REPOSITORY.resolve("io/moldau").resolve(artifact).resolve(VERSION));
        INSTALLED.add(directory);
        String name = artifact + "-" + VERSION;
        Files.writeString(
                directory.resolve(name + ".pom"),
                Files.readString(module.resolve("pom.xml")).replace(Release.VERSION, VERSION));
        if (hasJar) {
            Files.copy(
                    module.resolve("target/" + artifact + "-" + Release.VERSION + ".jar"),
                    directory.resolve(name + ".jar"));
        }
    }

    @AfterAll
    static void uninstall() throws IOException {
        for (Path directory : INSTALLED) {
            try (var files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(directory);
        }
    }

    @Test
    @RunsIn(Part.RELEASE)
    void junit5() throws Exception {
        build("plain", "junit.version");
    }

    @Test
    void junit6() throws Exception {
        build("plain", "junit6.version");
    }

    @Test
    void springBoot3() throws Exception {
        build("spring-boot-3", "spring.boot3.version");
    }

    @Test
    @RunsIn(Part.RELEASE)
    void springBoot4() throws Exception {
        build("spring-boot-4", "spring.boot4.version");
    }

    private void build(String template, String versionProperty) throws Exception {
        Files.writeString(project.resolve("pom.xml"), pom(template, versionProperty));
        Path sources = Files.createDirectories(project.resolve("src/test/java"));
        var tests = new ArrayList<>(
                List.of(Checkout.DOCKER.resolve("junit/src/test/java/io/moldau/junit/GreetingsTest.java")));
        if (Programs.isThere("docker", "info")) {
            tests.add(
                    Checkout.DOCKER.resolve("testcontainers/src/test/java/io/moldau/testcontainers/GreetingsIT.java"));
        }
        if (template.startsWith("spring")) {
            tests.add(PROJECTS.resolve("OrdersTest.java"));
        }
        for (Path test : tests) {
            // In another package, so that only the public API is visible.
            Files.writeString(
                    sources.resolve(test.getFileName()),
                    "package org.example;\n" + Files.readString(test).replaceFirst("package (.*);", "import $1.*;"));
        }
        Path temporary = Files.createDirectory(project.resolve("tmp"));

        Programs.Result result = Programs.run(
                project,
                Map.of(
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "MAVEN_OPTS",
                        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"),
                List.of(
                        System.getProperty("moldau.maven.home") + "/bin/mvn",
                        "-B",
                        "-ntp",
                        "-Dmaven.repo.local=" + REPOSITORY,
                        "-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djava.io.tmpdir=" + temporary,
                        "-Dtest=*Test,*IT",
                        "test"),
                "",
                Duration.ofMinutes(15));

        assertThat(result.output())
                .contains("BUILD SUCCESS", "Tests run: " + tests.size() + ", Failures: 0, Errors: 0, Skipped: 0\n");
        assertThat(temporary).isDirectoryNotContaining("glob:**/moldau-*");
    }

    private static String pom(String template, String versionProperty) throws IOException {
        String root = Files.readString(Checkout.ROOT.resolve("pom.xml"));
        List<String> dependencies = Pattern.compile("(?s)<dependency>.*?</dependency>")
                .matcher(Files.readString(Checkout.DOCKER.resolve("README.md")))
                .results()
                .map(found -> found.group().replace(Release.VERSION, VERSION))
                .toList();
        assertThat(dependencies).hasSize(2).allMatch(dependency -> dependency.contains(VERSION));
        String pom = Files.readString(PROJECTS.resolve(template + ".xml"))
                .replace("<!-- MOLDAU -->", String.join("\n", dependencies))
                .replace("@VERSION@", "@" + versionProperty + "@");
        return Pattern.compile("@([\\w.-]+)@").matcher(pom).replaceAll(name -> version(root, name.group(1)));
    }

    /// Of a property or a plug-in of the root pom.
    private static String version(String root, String name) {
        Matcher version = Pattern.compile(
                        "(?:<%1$s>|>%1$s</artifactId>\\s*<version>)([^<]+)".formatted(Pattern.quote(name)))
                .matcher(root);
        assertThat(version.find()).as("%s is in the root pom", name).isTrue();
        return version.group(1);
    }
}
