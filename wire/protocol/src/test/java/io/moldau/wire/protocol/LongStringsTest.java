package io.moldau.wire.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.wire.message.FindCoordinatorResponseData;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/// Every string that was read can be written again, also inside an error message.
class LongStringsTest {

    private static String readInvalidUtf8(int length) {
        byte[] bytes = new byte[Short.BYTES + length];
        Arrays.fill(bytes, (byte) 0xFF);
        var in = new ByteBufferReadable(ByteBuffer.wrap(bytes).putShort(0, (short) length));
        return WireFormat.readString(in, false, "groupId");
    }

    @Test
    void invalidUtf8IsReadOnlyWhileItsReplacementFits() {
        assertThat(readInvalidUtf8(10_922)).isEqualTo("\ufffd".repeat(10_922));
        assertThatThrownBy(() -> readInvalidUtf8(10_923))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageContaining("groupId is not valid UTF-8");
    }

    @Test
    void anErrorMessageThatQuotesTheLongestStringIsAbbreviated() {
        var response = new FindCoordinatorResponseData()
                .setErrorMessage("The name '" + "x".repeat(Short.MAX_VALUE) + "' is too long.");

        var read = new FindCoordinatorResponseData();
        read.read(new ByteBufferReadable(ByteBufferWritable.toByteBuffer(response, (short) 2)), (short) 2);

        assertThat(read.errorMessage())
                .startsWith("The name 'xx")
                .contains("[...]")
                .endsWith("xx' is too long.");
    }
}
