/// The offline part of `moldau quorum recover`: the files that it reads, the directory that it writes, and its
/// report.
@NullMarked
package io.moldau.ops.recovery;

import org.jspecify.annotations.NullMarked;
