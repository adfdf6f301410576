/// Who may do what, asked of a whole node over its sockets: every API, by senders with the right and with all kinds
/// of wrong rights, beside what Apache Kafka answers to the same.
@NullMarked
package io.moldau.ops.access;

import org.jspecify.annotations.NullMarked;
