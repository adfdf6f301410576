/// What the suites share: nodes in this process, the lists of exceptions, and the verdict on a run.
@NullMarked
package io.moldau.suites;

import org.jspecify.annotations.NullMarked;
