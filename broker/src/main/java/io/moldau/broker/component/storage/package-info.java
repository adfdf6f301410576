/// A broker's log directories and its registration with the controller.
@NullMarked
package io.moldau.broker.component.storage;

import org.jspecify.annotations.NullMarked;
