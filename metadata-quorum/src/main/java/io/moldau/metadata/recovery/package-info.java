/// `moldau quorum recover`: the sources of metadata, and the metadata that a recovered quorum begins with.
/// Pure.
@NullMarked
package io.moldau.metadata.recovery;

import org.jspecify.annotations.NullMarked;
