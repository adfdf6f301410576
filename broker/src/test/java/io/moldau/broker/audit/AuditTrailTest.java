package io.moldau.broker.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.broker.config.KnownConfigValidator;
import io.moldau.broker.request.AccessEvents.Attempt;
import io.moldau.broker.request.RequestMetrics;
import io.moldau.common.Uuid;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import io.moldau.common.time.SystemTime;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.MetadataChange;
import io.moldau.metadata.image.AclsImage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.ScramImage;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AuditTrailTest {

    private static final ControllerContext ADMIN = new ControllerContext("User:admin", "10.0.0.9", (short) 0, 0);

    private static MetadataRecord config(String name, String value) {
        return MetadataRecords.of(ConfigRecord.newBuilder()
                .setResourceType(4)
                .setResourceName("")
                .setName(name)
                .setValue(value)
                .build());
    }

    private static MetadataChange change(MetadataImage before, List<MetadataRecord> records) {
        var delta = new MetadataDelta(before);
        delta.replayAll(records);
        return new MetadataChange(ADMIN, "test", before, delta.current(), records);
    }

    @Test
    void aChangeIsToldBeforeAndAfterWithoutItsSecrets() {
        MetadataImage before = change(MetadataImage.EMPTY, List.of(config("log.cleaner.threads", "1")))
                .after();
        var acl = new AclEntry(
                ResourceType.TOPIC,
                "orders-",
                PatternType.PREFIXED,
                "User:alice",
                "*",
                AclOperation.READ,
                AclPermission.ALLOW);
        var id = new Uuid(1, 2);
        var secret = ByteString.copyFromUtf8("geheim");
        List<ChangeDescriber.Described> described = new ChangeDescriber(KnownConfigValidator::isSecret)
                .describe(change(
                        before,
                        List.of(
                                config("log.cleaner.threads", "2"),
                                config("ssl.keystore.password", "geheim"),
                                config("listener.name.out.ssl.key.password", "geheim"),
                                MetadataRecords.of(AclsImage.toRecord(id, acl)),
                                MetadataRecords.of(ScramImage.toRecord(
                                        new ScramImage.Key("alice", 1),
                                        new ScramImage.Credential(secret, secret, secret, 4096))))));
        assertThat(described)
                .containsExactly(
                        new ChangeDescriber.Described("setting log.cleaner.threads of broker all", "1", "2"),
                        new ChangeDescriber.Described("setting ssl.keystore.password of broker all", null, "[hidden]"),
                        new ChangeDescriber.Described(
                                "setting listener.name.out.ssl.key.password of broker all", null, "[hidden]"),
                        new ChangeDescriber.Described("ACL " + id, null, "User:alice may READ TOPIC orders-... from *"),
                        new ChangeDescriber.Described("password of alice", null, "[hidden]"));
    }

    @Test
    void aChangeOfTheVotersNamesWhoAskedForIt() throws Exception {
        var lines = new LinkedBlockingQueue<String>();
        try (var trail = new AuditTrail(new SystemTime(), new RequestMetrics() {}, 0, KnownConfigValidator::isSecret)) {
            trail.writeTo(lines::addAll);
            trail.start().voterChanged(ADMIN, "4.disk", true);

            assertThat(lines.take()).contains("User:admin", "addRaftVoter", "controller 4.disk");
        }
    }

    @Test
    void noNameCanLookLikeAnotherLine() {
        assertThat(new AuditLine(0, "denied")
                        .with("name", "a\"}\n{\"what\":\"allowed\u2028")
                        .toString())
                .isEqualTo("{\"time\":\"1970-01-01T00:00:00Z\",\"what\":\"denied\","
                        + "\"name\":\"a\\\"}\\u000a{\\\"what\\\":\\\"allowed\\u2028\"}");
        assertThat(new AuditLine(0, "x").with("name", "n".repeat(10_000)).toString())
                .hasSizeLessThan(AuditLine.LONGEST_TEXT + 100);
    }

    /// A sink that hangs costs lines, and their number is known; whoever reports does not wait for it.
    @Test
    void whatDoesNotFitIsCountedAndNobodyWaits() throws Exception {
        var lost = new AtomicInteger();
        var metrics = new RequestMetrics() {
            @Override
            public void auditLost(int events) {
                lost.addAndGet(events);
            }
        };
        var hanging = new CountDownLatch(1);
        var lines = new LinkedBlockingQueue<String>();
        try (var trail = new AuditTrail(new SystemTime(), metrics, 0, KnownConfigValidator::isSecret)) {
            trail.writeTo(some -> {
                hanging.await();
                return lines.addAll(some);
            });
            trail.start();
            int reported = 20_000;
            for (int i = 0; i < reported; i++) {
                trail.denied(new Attempt(
                        "User:eve", "10.0.0.1", "OUT", "FETCH", AclOperation.READ, ResourceType.TOPIC, "t" + i));
            }
            hanging.countDown();
            var told = new ArrayList<String>();
            while (told.stream().filter(line -> line.contains("denied")).count() + lost.get() < reported) {
                String line = lines.poll(20, TimeUnit.SECONDS);
                assertThat(line)
                        .as("the next line after %d, %d lost", told.size(), lost.get())
                        .isNotNull();
                told.add(String.valueOf(line));
            }
            assertThat(lost.get()).isPositive();
            // The trail's thread may only have got to the first of them when others were lost, and tells of those
            // first.
            assertThat(told).anySatisfy(line -> assertThat(line).contains("\"what\":\"lost\""));
            assertThat(told.stream().filter(line -> line.contains("denied")).findFirst())
                    .hasValueSatisfying(
                            line -> assertThat(line).contains("\"principal\":\"User:eve\"", "\"name\":\"t0\""));
        }
    }
}
