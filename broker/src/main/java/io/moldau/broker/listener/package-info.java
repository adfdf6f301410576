/// A node's listeners and its connections to other nodes, as its settings describe them: addresses, TLS, limits.
@NullMarked
package io.moldau.broker.listener;

import org.jspecify.annotations.NullMarked;
