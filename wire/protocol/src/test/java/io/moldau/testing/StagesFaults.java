package io.moldau.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/// A class of tests that break disks, files and processes on purpose, thousands of times. What is logged meanwhile is
/// only shown of a test that fails; it would bury everything else in the build's output.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(HeldOutput.class)
public @interface StagesFaults {}
