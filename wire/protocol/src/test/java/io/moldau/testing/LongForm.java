package io.moldau.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// A test that runs only with `-Dmoldau.long=true`.
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@EnabledIfSystemProperty(named = "moldau.long", matches = "true")
public @interface LongForm {

    /// The test that covers the same kind of fault or feature in every build.
    String shortForm();
}
