/// What the operating system gives this process, and how it reports errors.
@NullMarked
package io.moldau.common.os;

import org.jspecify.annotations.NullMarked;
