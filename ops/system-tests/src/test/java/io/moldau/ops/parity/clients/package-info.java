/// The scripts of the parity gate that go through client libraries and Apache Kafka's command-line tools.
@NullMarked
package io.moldau.ops.parity.clients;

import org.jspecify.annotations.NullMarked;
