/// The variables, mounted files and volumes of the Apache, Confluent and Bitnami images of Kafka, as settings.
@NullMarked
package io.moldau.ops.settings.image;

import org.jspecify.annotations.NullMarked;
