package io.moldau.ops.parity;

import io.moldau.ops.parity.clients.LibraryScript;
import io.moldau.ops.parity.clients.ToolScript;
import io.moldau.ops.parity.protocol.ProtocolScript;
import java.util.ArrayList;
import java.util.List;

/// The scripts of the gate, in the order in which they run.
final class Scripts {

    private Scripts() {}

    static List<Script> all() {
        var scripts = new ArrayList<Script>();
        // Client libraries and tools.
        scripts.addAll(LibraryScript.all());
        scripts.add(new ToolScript());

        // The raw protocol comes last, because it changes feature levels.
        scripts.add(new ProtocolScript());
        return scripts;
    }
}
