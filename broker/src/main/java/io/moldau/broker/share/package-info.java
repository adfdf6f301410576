/// Share groups (KIP-932) as the leader of a partition serves them: who has which records, for how long, and what
/// became of them.
@NullMarked
package io.moldau.broker.share;

import org.jspecify.annotations.NullMarked;
