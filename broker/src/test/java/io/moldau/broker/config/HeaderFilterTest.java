package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HeaderFilterTest {

    @ParameterizedTest
    @CsvSource({
        "type=order, type:order, true",
        "type=order, type:orders, false",
        "type=order, kind:order, false",
        "type=order, type:order type:refund, false",
        "type = a | b ; path=/x/*, path:/x/1 type:b, true",
        "type=a|b; path=/x/*, type:b, false",
        "type=*, type:, true",
        "a\\=b=\\*\\|, a=b:*|, true"
    })
    void conditionsHoldForTheLastHeaderOfTheirName(String text, String headers, boolean accepted) {
        HeaderFilter filter = HeaderFilter.parse(text);
        int holding = 0;
        for (String header : headers.split(" ", -1)) {
            byte[] name = header.substring(0, header.indexOf(':')).getBytes(StandardCharsets.UTF_8);
            byte[] value = header.substring(header.indexOf(':') + 1).getBytes(StandardCharsets.UTF_8);
            holding = filter.after(holding, name, name.length, value, value.length);
        }
        assertThat(filter.accepts(holding)).isEqualTo(accepted);
    }

    @ParameterizedTest
    @ValueSource(strings = {"type", "=a", "a=b;", "a==b", "a!=b", "a=*b", "a*=b", "a=b\\"})
    void whatCouldBeMisunderstoodIsRefused(String text) {
        assertThat(HeaderFilter.reasonAgainst(text)).isNotEmpty();
    }
}
