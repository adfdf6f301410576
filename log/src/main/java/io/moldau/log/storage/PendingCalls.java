package io.moldau.log.storage;

import java.util.concurrent.atomic.LongAdder;

/// Finds calls that do not return, without a clock or a lock in the call. Calls are counted in two generations, and the
/// older one gets no new calls. Its age is counted in ticks, so a pause of the whole process does not add to it.
///
/// Any thread may begin a call; one thread ticks.
public final class PendingCalls {

    private volatile LongAdder current = new LongAdder();
    private LongAdder older = new LongAdder();
    private int age;

    /// @return what the caller must decrement when the call has ended
    LongAdder begin() {
        LongAdder generation = current;
        generation.increment();
        return generation;
    }

    /// @return for how many intervals between ticks some call has been pending at least
    public int tick() {
        if (older.sum() > 0) {
            return ++age;
        }
        LongAdder empty = older;
        older = current;
        current = empty;
        age = 0;
        return 0;
    }
}
