@NullMarked
package io.moldau.broker.events;

import org.jspecify.annotations.NullMarked;
