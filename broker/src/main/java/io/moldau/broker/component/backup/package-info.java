/// Runs backups and restores on a broker.
@NullMarked
package io.moldau.broker.component.backup;

import org.jspecify.annotations.NullMarked;
