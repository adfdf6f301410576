/// Apache Kafka's published integration tests, with Moldau's nodes in the place of its servers.
@NullMarked
package io.moldau.suites.kafka;

import org.jspecify.annotations.NullMarked;
