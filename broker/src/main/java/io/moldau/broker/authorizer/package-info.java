/// Who may do what (KIP-11): by the ACLs of the metadata, the super users, and what holds where no ACL says anything.
@NullMarked
package io.moldau.broker.authorizer;

import org.jspecify.annotations.NullMarked;
