package io.moldau.ops.parity.clients;

import java.util.Set;

/// One client library, connected to one cluster. It carries out the lines of `parity/libraries.txt`.
interface Driver extends AutoCloseable {

    Set<String> operations();

    /// `ok` and what the library returned, or `refused` and its name for the error. Tabs separate the parts of an
    /// answer that are compared one by one.
    String ask(String line) throws Exception;

    @Override
    void close() throws InterruptedException;
}
