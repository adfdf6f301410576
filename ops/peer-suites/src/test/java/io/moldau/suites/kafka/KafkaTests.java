package io.moldau.suites.kafka;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.test.api.ClusterTemplate;
import org.apache.kafka.common.test.api.ClusterTest;
import org.apache.kafka.common.test.api.ClusterTests;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;

/// Finds the tests in Kafka's test jars that get their cluster from its test kit.
final class KafkaTests {
    private static final Pattern JARS =
            Pattern.compile("kafka(_2\\.13|-server|-tools|-(clients|streams)-integration-tests)-[\\d.]+-test\\.jar$");

    private KafkaTests() {}

    /// By names such as `tools.TopicCommandTest#testCreate`. A class that keeps a cluster for all its methods, as
    /// those of Kafka Streams do, is one test, named without a method.
    static Map<String, DiscoverySelector> find() throws IOException, ClassNotFoundException {
        Map<String, DiscoverySelector> tests = new TreeMap<>();
        for (String path : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (JARS.matcher(path).find()) {
                try (var jar = new JarFile(path)) {
                    addJar(jar, tests);
                }
            }
        }
        return tests;
    }

    private static void addJar(JarFile jar, Map<String, DiscoverySelector> tests)
            throws IOException, ClassNotFoundException {
        for (var entry : jar.stream()
                .filter(file -> file.getName().endsWith("Test.class"))
                .toList()) {
            // The bytes are searched because many other classes cannot be loaded without further libraries.
            var bytes = new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.ISO_8859_1);
            String className = entry.getName().replaceFirst("\\.class$", "").replace('/', '.');
            String name = className.replace("org.apache.kafka.", "");
            if (bytes.contains("common/test/api/ClusterTe")) {
                Class<?> type = Class.forName(className, false, KafkaTests.class.getClassLoader());
                ReflectionSupport.findMethods(type, KafkaTests::isClusterTest, HierarchyTraversalMode.TOP_DOWN)
                        .forEach(method -> tests.put(
                                name + "#" + method.getName(), DiscoverySelectors.selectMethod(type, method)));
            } else if (bytes.contains("utils/EmbeddedKafkaCluster") && !name.contains(".Abstract")) {
                tests.put(name, DiscoverySelectors.selectClass(className));
            }
        }
    }

    static boolean isClusterTest(Method method) {
        return Stream.of(ClusterTest.class, ClusterTests.class, ClusterTemplate.class)
                .anyMatch(method::isAnnotationPresent);
    }
}
