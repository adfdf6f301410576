/// A broker's object stores.
@NullMarked
package io.moldau.broker.component.store;

import org.jspecify.annotations.NullMarked;
