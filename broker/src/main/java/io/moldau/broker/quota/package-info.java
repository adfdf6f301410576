/// What clients may use of this node (KIP-13, KIP-55, KIP-124, KIP-219), and how much of it they have.
@NullMarked
package io.moldau.broker.quota;

import org.jspecify.annotations.NullMarked;
