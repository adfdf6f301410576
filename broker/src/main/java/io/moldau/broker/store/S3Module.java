package io.moldau.broker.store;

import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.log.store.StoreSettings;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Finds the S3 client: on the class path, or in `s3` beside the broker's jar. The distribution keeps it there, so that
/// a node without S3 opens none of its jars. Thread-safe.
final class S3Module {

    private static final String STORE = "io.moldau.s3.S3Store";

    private static @Nullable ClassLoader loader;

    private S3Module() {}

    static ObjectStore open(StoreSettings settings) throws StoreException {
        try {
            return (ObjectStore) Class.forName(STORE, true, loader())
                    .getMethod("open", StoreSettings.class)
                    .invoke(null, settings);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof StoreException refused) {
                throw refused;
            }
            throw missing(e.getCause());
        } catch (ReflectiveOperationException | IOException | URISyntaxException | LinkageError e) {
            throw missing(e);
        }
    }

    private static StoreException missing(@Nullable Throwable cause) {
        return new StoreException(
                Kind.MISCONFIGURED,
                "The S3 client cannot be loaded (" + cause + "). A distribution needs all of lib/s3, and a program that"
                        + " embeds a node needs io.moldau:moldau-s3 on its class path.",
                cause);
    }

    private static synchronized ClassLoader loader() throws IOException, URISyntaxException {
        if (loader == null) {
            ClassLoader own = S3Module.class.getClassLoader();
            loader = own.getResource(STORE.replace('.', '/') + ".class") != null ? own : besideBroker(own);
        }
        return loader;
    }

    private static ClassLoader besideBroker(ClassLoader parent) throws IOException, URISyntaxException {
        URL jar = S3Module.class.getProtectionDomain().getCodeSource().getLocation();
        var jars = new ArrayList<URL>();
        // Its manifest names the SDK's jars. An archive that is unpacked over another leaves older ones beside them.
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(Path.of(jar.toURI()).resolveSibling("s3"), "moldau-s3-*.jar")) {
            for (Path file : files) {
                jars.add(file.toUri().toURL());
            }
        }
        return new URLClassLoader("s3", jars.toArray(URL[]::new), parent);
    }
}
