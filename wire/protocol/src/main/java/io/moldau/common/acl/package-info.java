/// Kafka's words for who may do what. Codes are those of the protocol.
@NullMarked
package io.moldau.common.acl;

import org.jspecify.annotations.NullMarked;
