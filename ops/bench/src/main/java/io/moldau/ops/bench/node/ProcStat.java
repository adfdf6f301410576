package io.moldau.ops.bench.node;

/// A line of Linux' `/proc/PID/stat` or `/proc/PID/task/TID/stat`.
///
/// @param name of the program or thread, cut after 15 characters by the kernel
/// @param ownTicks processor time, of user and system
/// @param childTicks the same of children that have ended
record ProcStat(String name, long ownTicks, long childTicks) {

    /// Of a second. Fixed for programs, whatever the kernel counts by.
    static final double TICKS_PER_SECOND = 100;

    private static final int USER = 11;

    static ProcStat parse(String line) {
        // The name may hold blanks and brackets.
        int end = line.lastIndexOf(')');
        String[] words = line.substring(end + 2).split(" ", -1);
        return new ProcStat(
                line.substring(line.indexOf('(') + 1, end),
                Long.parseLong(words[USER]) + Long.parseLong(words[USER + 1]),
                Long.parseLong(words[USER + 2]) + Long.parseLong(words[USER + 3]));
    }

    /// Whether it is a thread in which HotSpot or OpenJ9 compiles.
    boolean compiles() {
        return name.startsWith("C1 Compiler") || name.startsWith("C2 Compiler") || name.startsWith("JIT Compilation");
    }

    /// Both kinds of context switches in `/proc/PID/task/TID/status`.
    static long switches(String status) {
        return sum(status, "voluntary_ctxt_switches:");
    }

    /// Resident memory in `/proc/PID/status`.
    static long residentBytes(String status) {
        return sum(status, "VmRSS:") * 1024;
    }

    private static long sum(String status, String name) {
        return status.lines()
                .filter(line -> line.contains(name))
                .map(line -> line.substring(line.indexOf(':') + 1).strip().split(" ", 2)[0])
                .mapToLong(Long::parseLong)
                .sum();
    }
}
