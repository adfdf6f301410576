package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.api.Test;

class RunWitnessTest {

    @Test
    void aWitnessIsReadableInALocaleWithOtherDigits() {
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));
        try {
            assertThat(RunWitness.follows(RunWitness.toBytes(8, "stamp"), 7, "stamp"))
                    .isTrue();
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
    }
}
