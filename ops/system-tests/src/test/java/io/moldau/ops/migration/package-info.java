/// Moving from Apache Kafka, with the commands of `ops/docs/migration.md`.
@NullMarked
package io.moldau.ops.migration;

import org.jspecify.annotations.NullMarked;
