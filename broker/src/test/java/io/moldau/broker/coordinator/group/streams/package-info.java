/// Tests of what streams groups are made of, against the reference's classes where these can be called.
@NullMarked
package io.moldau.broker.coordinator.group.streams;

import org.jspecify.annotations.NullMarked;
