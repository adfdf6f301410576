package io.moldau.log.storage;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Storage in a process that runs out of file descriptors.
public final class ScarceDescriptors {

    private static final Set<String> NEED_A_DESCRIPTOR =
            Set.of("open", "openLongLived", "list", "probe", "readAll", "replace", "syncDirectory");

    private ScarceDescriptors() {}

    /// @param refuses asked for each operation that needs a descriptor
    public static LogStorage refusing(LogStorage storage, BooleanSupplier refuses) {
        return (LogStorage) Proxy.newProxyInstance(
                LogStorage.class.getClassLoader(), new Class<?>[] {LogStorage.class}, (_, method, arguments) -> {
                    if (NEED_A_DESCRIPTOR.contains(method.getName()) && refuses.getAsBoolean()) {
                        throw new OutOfDescriptorsException((Path) arguments[0], null);
                    }
                    try {
                        return method.invoke(storage, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
