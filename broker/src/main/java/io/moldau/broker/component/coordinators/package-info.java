/// The coordinators of groups, transactions and share state.
@NullMarked
package io.moldau.broker.component.coordinators;

import org.jspecify.annotations.NullMarked;
