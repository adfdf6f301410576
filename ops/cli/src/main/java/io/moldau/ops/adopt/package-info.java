/// `moldau adopt`: reads the metadata log of a stopped Apache Kafka node, checks the node, and releases its
/// directories to Moldau. The readers in `io.moldau.ops.adopt.kraft` are generated from Kafka's schemas.
@NullMarked
package io.moldau.ops.adopt;

import org.jspecify.annotations.NullMarked;
