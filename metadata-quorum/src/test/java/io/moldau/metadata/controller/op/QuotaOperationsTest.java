package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.Errors;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.message.AlterClientQuotasRequestData;
import io.moldau.wire.message.AlterClientQuotasRequestData.EntityData;
import io.moldau.wire.message.AlterClientQuotasRequestData.EntryData;
import io.moldau.wire.message.AlterClientQuotasRequestData.OpData;
import io.moldau.wire.message.AlterClientQuotasResponseData;
import io.moldau.wire.message.DescribeClientQuotasRequestData;
import io.moldau.wire.message.DescribeClientQuotasRequestData.ComponentData;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// AlterClientQuotas and DescribeClientQuotas. The messages are those Apache Kafka 4.4 answered with.
class QuotaOperationsTest {

    private MetadataImage image = MetadataImage.EMPTY;

    /// `user=a,client-id=*`; `*` is the default.
    private static List<EntityData> entity(String text) {
        List<EntityData> entity = new ArrayList<>();
        for (String part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            int at = part.indexOf('=');
            String name = part.substring(at + 1);
            entity.add(new EntityData()
                    .setEntityType(part.substring(0, at))
                    .setEntityName(name.equals("*") ? null : name));
        }
        return entity;
    }

    private static EntryData entry(String entity, String key, @Nullable Double value) {
        return new EntryData().setEntity(entity(entity)).setOps(List.of(op(key, value)));
    }

    private static OpData op(String key, @Nullable Double value) {
        return new OpData().setKey(key).setValue(value == null ? 0 : value).setRemove(value == null);
    }

    private List<AlterClientQuotasResponseData.EntryData> alter(boolean validateOnly, EntryData... entries) {
        ControllerResult<AlterClientQuotasResponseData> result = new AlterClientQuotas()
                .plan(
                        image,
                        new AlterClientQuotasRequestData()
                                .setEntries(List.of(entries))
                                .setValidateOnly(validateOnly));
        MetadataDelta delta = new MetadataDelta(image);
        delta.replayAll(result.records());
        image = delta.current();
        return result.response().entries();
    }

    private void set(String entity, String key, @Nullable Double value) {
        assertThat(alter(false, entry(entity, key, value)).getFirst().errorCode())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            nullValues = "-",
            value = {
                "''                  | producer_byte_rate       | 1    | has no entity",
                "group=a             | producer_byte_rate       | 1    | not for group",
                "user=               | producer_byte_rate       | 1    | name of the user is empty",
                "ip=1.2.3.4          | producer_byte_rate       | 1    | no quota producer_byte_rate",
                "user=u              | connection_creation_rate | 1    | no quota connection_creation_rate",
                "user=u              | nonsense                 | 1    | no quota nonsense",
                "user=u              | producer_byte_rate       | 1.5  | whole numbers only",
                "user=u              | producer_byte_rate       | -0.5 | Give more than 0",
                "user=u              | request_percentage       | 0    | Give more than 0",
                "user=u              | request_percentage       | NaN  | is NaN",
                "ip=1.2.3.4          | connection_creation_rate | 3e9  | does not fit into an INT",
                "user=u              | consumer_byte_rate       | 1e19 | does not fit into a LONG",
                "user=u,client-id=c  | controller_mutation_rate | 0.5  | -",
                "user=*              | request_percentage       | 5000 | -",
                "client-id=*         | consumer_byte_rate       | 5    | -",
                "ip=*                | connection_creation_rate | 5    | -",
            })
    void whatCannotBeIsRefusedAndChangesNothing(String entity, String key, double value, @Nullable String message) {
        var answer = alter(false, entry(entity, key, value)).getFirst();
        if (message == null) {
            assertThat(answer.errorMessage()).isNull();
        } else {
            assertThat(answer.errorMessage()).contains(message);
        }
        assertThat(answer.errorCode()).isEqualTo(message == null ? 0 : Errors.INVALID_REQUEST.code());
        assertThat(image.quotas().quotas()).hasSize(message == null ? 1 : 0);
    }

    @Test
    void anAddressGoesWithNothingElse() {
        assertThat(alter(false, entry("user=u,ip=1.2.3.4", "producer_byte_rate", 1.0))
                        .getFirst()
                        .errorMessage())
                .startsWith("A quota for an ip cannot name a user");
    }

    @Test
    void oneBadKeySpoilsItsEntityAndNoOther() {
        var mixed = new EntryData()
                .setEntity(entity("user=mixed"))
                .setOps(List.of(op("producer_byte_rate", 5.0), op("nonsense", 1.0)));
        var answers = alter(false, mixed, entry("user=good", "producer_byte_rate", 7.0));
        assertThat(answers).extracting(it -> it.errorCode()).containsExactly(Errors.INVALID_REQUEST.code(), (short) 0);
        assertThat(describe(false)).containsExactly("{user=good} {producer_byte_rate=7.0}");
    }

    @Test
    void whatIsNamedTwiceIsRefusedWhole() {
        var answers =
                alter(false, entry("user=d", "producer_byte_rate", 1.0), entry("user=d", "producer_byte_rate", 2.0));
        assertThat(answers).hasSize(1);
        assertThat(answers.getFirst().errorMessage()).isEqualTo("Name each entity once. The request repeats user=d");
        var twice = new EntryData()
                .setEntity(entity("user=d"))
                .setOps(List.of(op("producer_byte_rate", 5.0), op("producer_byte_rate", 1.0)));
        assertThat(alter(false, twice).getFirst().errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(describe(false)).isEmpty();
    }

    @Test
    void validationAloneChangesNothing() {
        assertThat(alter(true, entry("user=v", "producer_byte_rate", 1.0))
                        .getFirst()
                        .errorCode())
                .isZero();
        assertThat(describe(false)).isEmpty();
    }

    @Test
    void whatIsRemovedIsGoneAndRemovingNothingIsFine() {
        set("user=u", "producer_byte_rate", 1.0);
        set("user=u", "consumer_byte_rate", 2.0);
        set("user=u", "producer_byte_rate", null);
        assertThat(describe(false)).containsExactly("{user=u} {consumer_byte_rate=2.0}");
        set("user=u", "consumer_byte_rate", null);
        set("user=u", "nonsense", null);
        assertThat(describe(false)).isEmpty();
    }

    private static ComponentData exactly(String type, String name) {
        return new ComponentData().setEntityType(type).setMatchType((byte) 0).setMatch(name);
    }

    private static ComponentData byDefault(String type) {
        return new ComponentData().setEntityType(type).setMatchType((byte) 1).setMatch(null);
    }

    private static ComponentData any(String type) {
        return new ComponentData().setEntityType(type).setMatchType((byte) 2).setMatch(null);
    }

    private List<String> describe(boolean strict, ComponentData... filter) {
        var answer = DescribeClientQuotas.answer(
                image.quotas(),
                new DescribeClientQuotasRequestData()
                        .setComponents(List.of(filter))
                        .setStrict(strict));
        List<String> lines = new ArrayList<>();
        java.util.Objects.requireNonNull(answer.entries()).forEach(entry -> {
            var names = new TreeMap<String, String>();
            entry.entity()
                    .forEach(part -> names.put(part.entityType(), part.entityName() == null ? "*" : part.entityName()));
            var values = new TreeMap<String, Double>();
            entry.values().forEach(value -> values.put(value.key(), value.value()));
            lines.add(names + " " + values);
        });
        lines.sort(null);
        return lines;
    }

    @Test
    void filtersFindWhatTheReferenceFinds() {
        int rate = 1;
        for (String entity : List.of(
                "user=u",
                "user=*",
                "client-id=c",
                "client-id=*",
                "user=u,client-id=c",
                "user=u,client-id=*",
                "user=*,client-id=c",
                "user=*,client-id=*")) {
            set(entity, "producer_byte_rate", (double) rate++);
        }
        set("ip=10.0.0.1", "connection_creation_rate", 9.0);

        assertThat(describe(false)).hasSize(9);
        assertThat(describe(true)).isEmpty();
        assertThat(rates(false, exactly("user", "u"))).containsExactly("1", "5", "6");
        assertThat(rates(true, exactly("user", "u"))).containsExactly("1");
        assertThat(rates(false, byDefault("user"))).containsExactly("2", "7", "8");
        assertThat(rates(true, byDefault("user"))).containsExactly("2");
        assertThat(rates(true, any("user"))).containsExactly("1", "2");
        assertThat(rates(false, any("client-id"))).containsExactly("3", "4", "5", "6", "7", "8");
        assertThat(rates(false, any("user"), exactly("client-id", "c"))).containsExactly("5", "7");
        assertThat(rates(true, any("user"), any("client-id"))).containsExactly("5", "6", "7", "8");
        assertThat(rates(false, any("ip"))).containsExactly("9");
        assertThat(rates(false, exactly("ip", "10.0.0.2"))).isEmpty();
    }

    private List<String> rates(boolean strict, ComponentData... filter) {
        return describe(strict, filter).stream()
                .map(line -> line.replaceAll(".*=(\\d+)\\.0}", "$1"))
                .sorted()
                .toList();
    }

    @Test
    void filtersWithoutSenseAreRefused() {
        assertThatThrownBy(() -> describe(false, any("ip"), any("user")))
                .hasMessage("A filter for an ip cannot name a user or a client-id too. Use separate filters.");
        assertThatThrownBy(() -> describe(false, any("user"), any("user")))
                .hasMessage("The filter names user twice. Name it once.");
        assertThatThrownBy(() -> describe(false, any("group")))
                .hasMessage("Quotas are for a user, a client-id or an ip, not for group");
        assertThatThrownBy(() -> describe(false, any("")))
                .hasMessage("A part of the filter has no type. Give user, client-id or ip.");
        assertThatThrownBy(() -> describe(false, any("user").setMatch("u")))
                .hasMessage("A filter for any name takes no name. Send null.");
        assertThatThrownBy(() -> describe(false, byDefault("user").setMatch("u")))
                .hasMessage("A filter for the default takes no name. Send null.");
        assertThatThrownBy(() -> describe(false, any("user").setMatchType((byte) 0)))
                .hasMessage("A filter for an exact name needs that name.");
        assertThatThrownBy(() -> describe(false, any("user").setMatchType((byte) 3)))
                .hasMessageEndingWith("not by 3");
    }
}
