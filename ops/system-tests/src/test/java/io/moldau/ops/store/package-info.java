/// The distribution with an S3 server.
@NullMarked
package io.moldau.ops.store;

import org.jspecify.annotations.NullMarked;
