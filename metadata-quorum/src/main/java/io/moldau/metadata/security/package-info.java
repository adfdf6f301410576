/// The formulas behind what the metadata keeps of passwords and delegation tokens. Functions.
@NullMarked
package io.moldau.metadata.security;

import org.jspecify.annotations.NullMarked;
