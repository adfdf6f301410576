/// Backups: the layout in the store, the broker that takes a cut and copies it, and the restore.
@NullMarked
package io.moldau.broker.backup;

import org.jspecify.annotations.NullMarked;
