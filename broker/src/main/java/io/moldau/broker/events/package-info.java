/// The log lines about changes of metadata and groups, and the limits that keep them from flooding the log.
@NullMarked
package io.moldau.broker.events;

import org.jspecify.annotations.NullMarked;
