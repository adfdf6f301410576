package io.moldau.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.AbstractTestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;

class PartFilterTest {

    interface Unit {
        void plain();

        @RunsIn(Part.CI)
        void slow();
    }

    @RunsIn({Part.CI, Part.BACKUP})
    interface PlacedIT {
        void ofClass();

        @RunsIn(Part.SOAK)
        void longOnly();

        @RunsIn(Part.MANUAL)
        void tool();
    }

    interface UnplacedIT {
        void forgotten();
    }

    @ParameterizedTest
    @CsvSource({
        "verify, false, plain",
        "ci,     false, slow ofClass",
        "unit,   true,  plain slow",
        "backup, true,  ofClass",
        "soak,   true,  longOnly",
        "'',     false, plain slow ofClass tool",
        "'',     true,  plain slow ofClass longOnly tool"
    })
    void theNearestAnnotationPlacesATest(String part, boolean longForm, String expected) {
        assertThat(selected(new PartFilter(part, longForm), Unit.class, PlacedIT.class))
                .containsExactlyInAnyOrder(expected.split(" "));
    }

    @Test
    void aSystemTestWithoutAPartFailsTheBuild() {
        assertThatThrownBy(() -> selected(new PartFilter("verify", false), UnplacedIT.class))
                .hasMessageContainingAll("UnplacedIT.forgotten", "@RunsIn");
    }

    @Test
    void testsOfOtherProjectsAreKept() {
        assertThat(selected(new PartFilter("kafka-suite", true), Runnable.class))
                .containsExactly("run");
    }

    @Test
    void aWrongSelectionIsAnError() {
        assertThatThrownBy(() -> new PartFilter("bakup", true)).hasMessageContainingAll("'bakup'", "backup");
        assertThatThrownBy(() -> new PartFilter("backup", false)).hasMessageContaining("-Dmoldau.long=true");
    }

    private static List<String> selected(PartFilter filter, Class<?>... types) {
        return List.of(types).stream()
                .flatMap(type -> List.of(type.getMethods()).stream())
                .map(MethodSource::from)
                .filter(source -> filter.apply(new Descriptor(source)).included())
                .map(MethodSource::getMethodName)
                .toList();
    }

    private static final class Descriptor extends AbstractTestDescriptor {
        Descriptor(MethodSource source) {
            super(UniqueId.forEngine("test"), source.getMethodName(), source);
        }

        @Override
        public Type getType() {
            return Type.TEST;
        }
    }
}
