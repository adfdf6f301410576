/// Who asked for what and was refused, and who changed what: told to a logger of its own and, if wanted, to a topic.
@NullMarked
package io.moldau.broker.audit;

import org.jspecify.annotations.NullMarked;
