@NullMarked
package io.moldau.broker.coordinator.share;

import org.jspecify.annotations.NullMarked;
