package io.moldau.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Where a test belongs: at most one of [Part#VERIFY] and [Part#CI], and a part of the long form. The nearest
/// annotation counts: that of the method, the class or the package.
///
/// A system test (`*IT`) must have it. Any other test is in [Part#VERIFY] without it, and its long form is in
/// [Part#UNIT] unless it names another part.
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.PACKAGE, ElementType.TYPE, ElementType.METHOD})
public @interface RunsIn {
    Part[] value();
}
