package io.moldau.suites.librdkafka;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// Lays out the little of a Kafka distribution that librdkafka's tests call: two tools, and the Java client.
final class KafkaHome {
    private KafkaHome() {}

    static void create(Path home) throws IOException {
        Path bin = Files.createDirectories(home.resolve("bin"));
        Path libs = Files.createDirectories(home.resolve("libs"));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path link = libs.resolve(Path.of(entry).getFileName());
            if (entry.endsWith(".jar") && !entry.endsWith("-test.jar") && !Files.exists(link)) {
                Files.createSymbolicLink(link, Path.of(entry));
            }
        }
        script(bin.resolve("kafka-run-class.sh"), "");
        script(bin.resolve("kafka-topics.sh"), "org.apache.kafka.tools.TopicCommand");
        script(bin.resolve("kafka-acls.sh"), "org.apache.kafka.tools.AclCommand");
    }

    private static void script(Path file, String mainClass) throws IOException {
        Files.writeString(file, """
                #!/bin/sh
                exec java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dorg.slf4j.simpleLogger.defaultLogLevel=warn \\
                  -cp "$CLASSPATH:$KAFKA_PATH/libs/*" %s "$@"
                """.formatted(mainClass));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
