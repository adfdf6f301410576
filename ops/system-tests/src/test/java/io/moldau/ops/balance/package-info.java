/// The balancer on real processes under load.
@NullMarked
package io.moldau.ops.balance;

import org.jspecify.annotations.NullMarked;
