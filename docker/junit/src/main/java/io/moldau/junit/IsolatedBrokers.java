package io.moldau.junit;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs [LocalBrokers] from the jars nested in `moldau-junit-standalone`, in a class loader that sees only the JDK. The
/// project's own versions of Netty, protobuf, Jackson and SLF4J then do not matter.
///
/// Relocating the libraries instead would not work for those that bind native code by class name. Thread-safe.
final class IsolatedBrokers {

    private static final String INDEX = "standalone/index";

    // One for the JVM, so that later clusters find their classes loaded.
    private static @Nullable ClassLoader shared;

    private IsolatedBrokers() {}

    static boolean areBundled() {
        return IsolatedBrokers.class.getResource(INDEX) != null;
    }

    static StartedBrokers start(int brokers, Map<String, String> settings, Path folder) {
        ClassLoader loader = loader();
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        // Libraries load classes by name through it, and the brokers' threads inherit it.
        thread.setContextClassLoader(loader);
        try {
            Method start = loader.loadClass("io.moldau.junit.LocalBrokers")
                    .getDeclaredMethod("start", int.class, Map.class, Path.class);
            Object started = invoke(start, null, brokers, settings, folder);
            var addresses = (List<?>) invoke(started.getClass().getDeclaredMethod("addresses"), started);
            var stop = (Runnable) invoke(started.getClass().getDeclaredMethod("stop"), started);
            return new StartedBrokers(addresses.stream().map(Object::toString).toList(), stop);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot start the brokers of moldau-junit-standalone.", e);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    private static Object invoke(Method method, @Nullable Object target, Object... arguments)
            throws ReflectiveOperationException {
        method.setAccessible(true);
        try {
            return Objects.requireNonNull(method.invoke(target, arguments));
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw e;
        }
    }

    private static synchronized ClassLoader loader() {
        if (shared == null) {
            try {
                shared = new URLClassLoader("moldau", extract(), ClassLoader.getPlatformClassLoader());
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "Cannot extract Moldau's jars to " + System.getProperty("java.io.tmpdir") + ".", e);
            }
        }
        return shared;
    }

    private static URL[] extract() throws IOException {
        Path directory = Files.createTempDirectory("moldau-jars-");
        directory.toFile().deleteOnExit();
        copy("standalone/simplelogger.properties", directory);
        var classPath = new ArrayList<>(List.of(directory.toUri().toURL()));
        try (InputStream index = open(INDEX)) {
            for (String jar : new String(index.readAllBytes(), StandardCharsets.UTF_8).split(",", -1)) {
                classPath.add(copy(jar.strip(), directory).toUri().toURL());
            }
        }
        return classPath.toArray(URL[]::new);
    }

    private static Path copy(String resource, Path directory) throws IOException {
        Path file = directory.resolve(resource.substring(resource.lastIndexOf('/') + 1));
        file.toFile().deleteOnExit();
        try (InputStream in = open(resource)) {
            Files.copy(in, file);
        }
        return file;
    }

    private static InputStream open(String resource) throws IOException {
        InputStream in = IsolatedBrokers.class.getResourceAsStream(resource);
        if (in == null) {
            throw new FileNotFoundException("moldau-junit-standalone lacks " + resource);
        }
        return in;
    }
}
