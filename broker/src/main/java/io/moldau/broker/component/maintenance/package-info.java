/// Periodic work on logs: retention, compaction, scrub.
@NullMarked
package io.moldau.broker.component.maintenance;

import org.jspecify.annotations.NullMarked;
