/// Decides whether a controller may found a cluster, vote and stand for election. Knows no Ratis.
@NullMarked
package io.moldau.metadata.quorum.admission;

import org.jspecify.annotations.NullMarked;
