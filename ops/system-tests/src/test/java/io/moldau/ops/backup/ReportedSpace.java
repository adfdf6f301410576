package io.moldau.ops.backup;

import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.NioLogStorage;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.LongSupplier;

/// Real disks that report another amount of free space.
final class ReportedSpace {
    private ReportedSpace() {}

    static LogStorage of(LongSupplier usableBytes) {
        var disk = new NioLogStorage();
        return (LogStorage) Proxy.newProxyInstance(
                LogStorage.class.getClassLoader(), new Class<?>[] {LogStorage.class}, (_, method, arguments) -> {
                    try {
                        return method.getName().equals("usableBytes")
                                ? (Object) Math.max(0, usableBytes.getAsLong())
                                : method.invoke(disk, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
