package io.moldau.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Storage in a process that runs out of file descriptors.
public final class ScarceDescriptors {

    private static final Set<String> NEED_A_DESCRIPTOR =
            Set.of("open", "openLongLived", "list", "probe", "readAll", "replace", "syncDirectory");

    private interface Gate {
        void pass(String operation, Path path) throws IOException;
    }

    private ScarceDescriptors() {}

    /// @param refuses asked for each operation that needs a descriptor
    public static LogStorage refusing(LogStorage storage, BooleanSupplier refuses) {
        return gated(storage, (_, path) -> {
            if (refuses.getAsBoolean()) {
                throw new OutOfDescriptorsException(path, null);
            }
        });
    }

    /// Leaves the system's refusals to [OpenFiles], as [NioLogStorage] does.
    static LogStorage through(OpenFiles files, LogStorage storage, OpenFiles.Step<Closeable> takeDescriptor) {
        return gated(storage, (operation, path) -> {
            if (operation.equals("probe")) {
                files.withFullReserve(path, takeDescriptor);
            } else {
                files.withDescriptor(path, takeDescriptor);
            }
        });
    }

    private static LogStorage gated(LogStorage storage, Gate gate) {
        return (LogStorage) Proxy.newProxyInstance(
                LogStorage.class.getClassLoader(), new Class<?>[] {LogStorage.class}, (_, method, arguments) -> {
                    if (NEED_A_DESCRIPTOR.contains(method.getName())) {
                        gate.pass(method.getName(), (Path) arguments[0]);
                    }
                    try {
                        return method.invoke(storage, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
