/// What every module that keeps files needs to know of disks.
@NullMarked
package io.moldau.common.disk;

import org.jspecify.annotations.NullMarked;
