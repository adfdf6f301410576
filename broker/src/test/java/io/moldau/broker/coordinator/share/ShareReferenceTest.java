package io.moldau.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.testing.Seeds;
import io.moldau.wire.message.WriteShareGroupStateRequestData.StateBatch;
import io.moldau.wire.protocol.Message;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// The same random requests to our shard and to the reference's have the same answers, refusals included; and a
/// shard of the reference that loads our records goes on where ours is.
class ShareReferenceTest {

    private static final int UPDATES_PER_SNAPSHOT = 3;

    private final ShareHarness ours =
            new ShareHarness(new ShareCoordinatorConfig(UPDATES_PER_SNAPSHOT, 300_000, 300_000, 1_000));
    private ReferenceShare theirs = fresh();
    private int granted;

    private static ReferenceShare fresh() {
        return new ReferenceShare(UPDATES_PER_SNAPSHOT, ShareHarness.TOPIC, ShareHarness.PARTITIONS);
    }

    @Seeds(count = 60)
    void theSameRequestsHaveTheSameAnswers(long seed) {
        var random = new SplittableRandom(seed);
        for (int i = 0; i < 200; i++) {
            if (random.nextInt(50) == 0) {
                // The reference's fence for leaders of before a new beginning is lost with its memory, as is ours.
                ours.shell().restart(true);
                theirs = fresh();
                ours.shell().log().forEach(theirs::replay);
            }
            var requests = new ShareRequests(
                    "g",
                    random.nextInt(20) == 0 ? ShareHarness.GONE : ShareHarness.TOPIC,
                    random.nextInt(20) == 0 ? random.nextInt(-1, 9) : random.nextInt(2));
            int epoch = random.nextInt(10) == 0 ? random.nextInt(-1, 3) : i / 50;
            switch (random.nextInt(12)) {
                case 0 -> check(ShareStateApi.INITIALIZE, requests.initialize(epoch, random.nextInt(-1, 20)));
                case 1 -> check(ShareStateApi.DELETE, requests.delete());
                case 2, 3 -> check(ShareStateApi.READ, requests.read(random.nextInt(20) == 0 ? -1 : i / 30));
                case 4, 5 -> check(ShareStateApi.SUMMARY, requests.summary());
                default ->
                    check(
                            ShareStateApi.WRITE,
                            requests.write(
                                    epoch,
                                    random.nextInt(20) == 0 ? random.nextInt(-1, 9) : i / 30,
                                    random.nextInt(-1, 30),
                                    random.nextInt(-1, 10),
                                    batches(random)));
            }
        }
        assertThat(granted).isBetween(50, 190);
    }

    private static StateBatch[] batches(SplittableRandom random) {
        return IntStream.range(0, random.nextInt(4))
                .mapToObj(i -> {
                    long first = random.nextInt(40);
                    return ShareRequests.batch(
                            first, first + random.nextInt(8), 2 * random.nextInt(3), random.nextInt(1, 4));
                })
                .toArray(StateBatch[]::new);
    }

    private <Q extends Message, P, R extends Message, A> void check(ShareStateApi<Q, P, R, A> api, Q request) {
        A expected = theirs.ask(api, request);
        A answer = ours.ask(api, request).get();
        granted += api.error(answer) == Errors.NONE ? 1 : 0;
        assertThat(withoutTexts(api, answer)).as("%s", request).isEqualTo(withoutTexts(api, expected));
    }

    /// What is refused, in whatever words; or the whole answer.
    private static <A> Object withoutTexts(ShareStateApi<?, ?, ?, A> api, A answer) {
        var error = api.error(answer);
        return error == Errors.NONE ? answer : error;
    }
}
