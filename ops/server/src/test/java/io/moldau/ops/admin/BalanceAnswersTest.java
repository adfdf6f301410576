package io.moldau.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class BalanceAnswersTest {

    @ParameterizedTest
    @ValueSource(classes = {BalanceAnswers.Move.class, BalanceAnswers.Blocker.class})
    void theDescriptionHasTheFieldsOfTheResponse(Class<?> type) throws IOException {
        JsonNode description = new ObjectMapper()
                .readTree(Api.class.getResource("openapi.json").openStream());

        assertThat(description
                        .at("/components/schemas/" + type.getSimpleName() + "/properties")
                        .propertyNames())
                .containsExactlyElementsOf(Arrays.stream(type.getRecordComponents())
                        .map(RecordComponent::getName)
                        .toList());
    }
}
