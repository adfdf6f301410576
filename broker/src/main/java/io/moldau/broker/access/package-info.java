/// Authentication, authorization and the audit trail of a node, put together from its settings.
@NullMarked
package io.moldau.broker.access;

import org.jspecify.annotations.NullMarked;
