/// The APIs about metadata, topics and configuration.
@NullMarked
package io.moldau.broker.component.admin;

import org.jspecify.annotations.NullMarked;
