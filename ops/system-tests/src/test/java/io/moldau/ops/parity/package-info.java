/// The parity gate: the same scripts against Apache Kafka and Moldau, with every difference listed in `docs/parity.md`.
@NullMarked
package io.moldau.ops.parity;

import org.jspecify.annotations.NullMarked;
