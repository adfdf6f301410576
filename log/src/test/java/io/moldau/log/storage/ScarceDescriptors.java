package io.moldau.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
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

    /// As if each segment's file was closed while idle, and had to be opened again to learn its size.
    static LogStorage refusingSizes(LogStorage storage, BooleanSupplier refuses) {
        return proxy(LogStorage.class, (_, method, arguments) -> {
            Object result = invoke(storage, method, arguments);
            return !method.getName().equals("openLongLived")
                    ? result
                    : proxy(LogFile.class, (_, use, values) -> {
                        if (use.getName().equals("size") && refuses.getAsBoolean()) {
                            throw new OutOfDescriptorsException((Path) arguments[0], null);
                        }
                        return invoke(result, use, values);
                    });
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
        return proxy(LogStorage.class, (_, method, arguments) -> {
            if (NEED_A_DESCRIPTOR.contains(method.getName())) {
                gate.pass(method.getName(), (Path) arguments[0]);
            }
            return invoke(storage, method, arguments);
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
