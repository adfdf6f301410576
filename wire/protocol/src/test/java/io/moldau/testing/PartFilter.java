package io.moldau.testing;

import java.lang.reflect.AnnotatedElement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/// Keeps the tests that [RunsIn] places in the part `-Dmoldau.part`. Without a part it keeps all that have a short
/// form, or all with `-Dmoldau.long=true`.
///
/// It removes the others instead of disabling them, so a test that a report shows as skipped was meant to run.
public final class PartFilter implements PostDiscoveryFilter {
    private final Set<Part> selected;

    public PartFilter() {
        this(System.getProperty("moldau.part", ""), Boolean.getBoolean("moldau.long"));
    }

    PartFilter(String label, boolean longForm) {
        if (label.isEmpty()) {
            selected = longForm ? EnumSet.allOf(Part.class) : EnumSet.of(Part.VERIFY, Part.CI, Part.MANUAL);
            return;
        }
        Part part = Part.of(label);
        if (part.isLong() && !longForm) {
            throw new IllegalArgumentException("'" + label + "' is a part of the long form: add -Dmoldau.long=true.");
        }
        selected = EnumSet.of(part);
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        return FilterResult.includedIf(!test.getChildren().isEmpty() || includes(test));
    }

    private boolean includes(TestDescriptor test) {
        TestSource source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            return includes(method.getJavaClass(), method.getJavaMethod());
        }
        if (source instanceof ClassSource type) {
            return includes(type.getJavaClass(), type.getJavaClass());
        }
        // A rule of ArchUnit is a field.
        return test.getParent().map(this::includes).orElse(true);
    }

    private boolean includes(Class<?> type, AnnotatedElement test) {
        // KafkaSuiteIT launches Kafka's own tests in this JVM.
        return !type.getName().startsWith("io.moldau.") || !Collections.disjoint(selected, parts(type, test));
    }

    private static Set<Part> parts(Class<?> type, AnnotatedElement test) {
        List<AnnotatedElement> scopes = new ArrayList<>(List.of(test));
        for (Class<?> outer = type; outer != null; outer = outer.getEnclosingClass()) {
            scopes.add(outer);
        }
        scopes.add(type.getPackage());
        Set<Part> parts = EnumSet.noneOf(Part.class);
        parts.addAll(scopes.stream()
                .map(scope -> scope.getAnnotation(RunsIn.class))
                .filter(Objects::nonNull)
                .findFirst()
                .map(runsIn -> List.of(runsIn.value()))
                .orElse(List.of(Part.VERIFY)));
        if (!parts.contains(Part.MANUAL) && parts.stream().noneMatch(Part::isLong)) {
            if (type.getName().endsWith("IT")) {
                throw new IllegalStateException(test + " is in no part of the long form. Name one, as in"
                        + " @RunsIn({Part.CI, Part.BACKUP}).");
            }
            parts.add(Part.UNIT);
        }
        return parts;
    }
}
