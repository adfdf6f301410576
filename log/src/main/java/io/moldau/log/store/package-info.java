/// Object stores, which hold tiered records and backups.
@NullMarked
package io.moldau.log.store;

import org.jspecify.annotations.NullMarked;
