package io.moldau.ops.parity.clients;

import java.util.function.Consumer;

/// What the Java client does for a line of the list.
@FunctionalInterface
interface Operation {

    /// @return what to compare: a value, a future of one, or a stream of parts in any order
    Object apply(Arguments arguments) throws Exception;

    /// An operation of which only success or refusal is compared.
    static Operation action(Consumer<Arguments> action) {
        return arguments -> {
            action.accept(arguments);
            return "done";
        };
    }
}
