package io.moldau.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MailboxTest {

    private final FaultHandler.Recording faults = new FaultHandler.Recording();
    private final Mailbox mailbox = new Mailbox(faults);

    @Test
    void whoFindsNobodyInsideRunsItsTaskAtOnce() {
        var ran = new ArrayList<String>();
        mailbox.submit(() -> ran.add("now"));
        assertThat(ran).containsExactly("now");
    }

    @Test
    void whoIsInsideRunsWhatOthersLeave() {
        var ran = new ArrayList<String>();
        assertThat(mailbox.tryEnter()).isTrue();
        assertThat(mailbox.tryEnter()).isFalse();
        mailbox.submit(() -> ran.add("left"));
        assertThat(ran).isEmpty();
        mailbox.exit();
        assertThat(ran).containsExactly("left");
        assertThat(mailbox.tryEnter()).isTrue();
        mailbox.exit();
    }

    @Test
    void aWriteAndTheTasksBehindItRunOnAWriter() {
        var ran = new ArrayList<String>();
        var pool = new ArrayDeque<Runnable>();
        var writers = new DirectoryWriters(pool::add, Runnable::run);
        var ofDisk = new Mailbox(faults, () -> writers);
        assertThat(ofDisk.tryEnter()).isTrue();
        ofDisk.submit(() -> ran.add("before"));
        ofDisk.write(() -> ran.add("write"));
        ofDisk.exit();
        ofDisk.submit(() -> ran.add("after"));
        assertThat(ran).containsExactly("before");

        pool.remove().run();

        ofDisk.submit(() -> ran.add("at once"));
        assertThat(ran).containsExactly("before", "write", "after", "at once");
    }

    @Test
    void whileTheDiskHangsEveryTaskIsLeftToAWriter() {
        var ran = new ArrayList<String>();
        var pool = new ArrayDeque<Runnable>();
        var writers = new DirectoryWriters(pool::add, Runnable::run);
        var ofDisk = new Mailbox(faults, () -> writers);
        writers.setBlocked(true);

        assertThat(ofDisk.tryEnter()).isFalse();
        ofDisk.submit(() -> ran.add("election"));
        assertThat(ran).isEmpty();

        pool.remove().run();
        assertThat(ran).containsExactly("election");
        assertThat(ofDisk.trySubmit(() -> ran.add("truncation")))
                .as("for a thread that may wait")
                .isTrue();
    }

    @Test
    void changesRunInOrderOnTheirOwnThread() {
        var ran = new ArrayList<String>();
        var thread = new ArrayDeque<Runnable>();
        var writers = new DirectoryWriters(Runnable::run, thread::add);
        var ofDisk = new Mailbox(faults, () -> writers);

        ofDisk.change(() -> ran.add("election"));
        ofDisk.change(() -> ran.add("setting"));
        writers.changes.awaitProgress();
        assertThat(ran).isEmpty();

        thread.remove().run();
        assertThat(ran).containsExactly("election", "setting");
        assertThat(thread).isEmpty();
    }

    @Test
    void aRequestDoesNotWaitForTheChangesOfOtherPartitions() {
        var ran = new ArrayList<String>();
        var pool = new ArrayDeque<Runnable>();
        var writers = new DirectoryWriters(pool::add, _ -> {});
        var ofDisk = new Mailbox(faults, () -> writers);

        ofDisk.change(() -> ran.add("election"));
        ofDisk.write(() -> ran.add("write"));
        assertThat(ran).as("on the event loop").isEmpty();

        pool.remove().run();
        assertThat(ran).containsExactly("election", "write");
    }

    @Test
    void aChangeBehindOneThatHangsIsResumedOnAWriter() {
        var ran = new ArrayList<String>();
        var writers = new DirectoryWriters(Runnable::run, _ -> {});
        var ofDisk = new Mailbox(faults, () -> writers);
        ofDisk.change(() -> ran.add("resignation"));

        ofDisk.resumeChange();

        assertThat(ran).containsExactly("resignation");
    }

    @Test
    void aBusyMailboxGivesOthersATurnOnTheWriter() {
        var ran = new ArrayList<Integer>();
        var pool = new ArrayDeque<Runnable>();
        var writers = new DirectoryWriters(pool::add, Runnable::run);
        var busy = new Mailbox(faults, () -> writers);
        IntStream.range(0, 100).forEach(i -> busy.write(() -> ran.add(i)));
        new Mailbox(faults, () -> writers).write(() -> ran.add(-1));

        while (!pool.isEmpty()) {
            pool.remove().run();
        }

        assertThat(ran).hasSize(101).endsWith(99);
        assertThat(ran.stream().filter(it -> it >= 0).toList()).isSorted();
    }

    @Test
    void aFailingTaskIsAFaultAndLeavesTheMailboxUsable() {
        mailbox.submit(() -> {
            throw new IllegalStateException("broken");
        });
        assertThat(faults.faults()).hasSize(1);
        var ran = new ArrayList<String>();
        mailbox.submit(() -> ran.add("next"));
        assertThat(ran).containsExactly("next");
    }

    @Test
    void threadsNeverMeetInsideAndKeepTheirOrder() throws InterruptedException {
        int threads = 4;
        int tasks = 20_000;
        var last = new int[threads]; // guarded by the mailbox alone
        var wrong = new ArrayList<String>();
        long[] total = {0};
        var done = new CountDownLatch(threads);
        List<Thread> all = new ArrayList<>();
        for (int t = 0; t < threads; t++) {
            int self = t;
            all.add(Thread.ofPlatform().start(() -> {
                for (int i = 1; i <= tasks; i++) {
                    int number = i;
                    Runnable task = () -> {
                        total[0]++;
                        if (last[self] != number - 1) {
                            wrong.add("thread " + self + ": " + number + " after " + last[self]);
                        }
                        last[self] = number;
                    };
                    if (number % 2 == 0 && mailbox.tryEnter()) {
                        task.run();
                        mailbox.exit();
                    } else {
                        mailbox.submit(task);
                    }
                }
                done.countDown();
            }));
        }
        assertThat(done.await(30, TimeUnit.SECONDS)).isTrue();
        assertThat(mailbox.tryEnter()).isTrue();
        assertThat(wrong).isEmpty();
        assertThat(total[0]).isEqualTo((long) threads * tasks);
        assertThat(faults.faults()).isEmpty();
        mailbox.exit();
    }
}
