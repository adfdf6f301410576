/// Opens the real object stores.
@NullMarked
package io.moldau.broker.store;

import org.jspecify.annotations.NullMarked;
