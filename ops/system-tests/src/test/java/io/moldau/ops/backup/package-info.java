/// Backups of clusters under load, and their restore, through the commands.
@NullMarked
package io.moldau.ops.backup;

import org.jspecify.annotations.NullMarked;
