/// librdkafka's own tests against Moldau's nodes.
@NullMarked
package io.moldau.suites.librdkafka;

import org.jspecify.annotations.NullMarked;
