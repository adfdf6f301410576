/// Real nodes keep acknowledged data through replaced disks, restored backups, late controllers and changed settings.
///
/// A test asserts first on records, topics and leaders, and then on what the operator sees. With `-Dmoldau.launcher`
/// set to a release that lacks a protection, it therefore fails on the harm.
@NullMarked
package io.moldau.ops.safety;

import org.jspecify.annotations.NullMarked;
