/// What a feature needs to become part of a broker. Each sub-package holds the components of one feature.
@NullMarked
package io.moldau.broker.component;

import org.jspecify.annotations.NullMarked;
