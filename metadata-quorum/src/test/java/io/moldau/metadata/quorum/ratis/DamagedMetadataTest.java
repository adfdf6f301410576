package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.FaultHandler;
import io.moldau.common.Uuid;
import io.moldau.common.disk.NewerFormatException;
import io.moldau.common.time.SystemTime;
import io.moldau.common.time.Time;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.op.Bootstrap;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.snapshot.ImageReader;
import io.moldau.metadata.quorum.QuorumListener;
import io.moldau.metadata.quorum.QuorumMetrics;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.transport.RaftTransport;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.MetadataBatch;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.testing.Seeds;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a voter does about files of its metadata that are damaged, missing, empty, older or somebody else's: it goes on
/// with all it had, or refuses to start with the name of a file and what to do. `-Dmoldau.seeds=10000` tries more
/// flips.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DamagedMetadataTest {

    private static final Time TIME = new SystemTime();
    private static final Uuid CLUSTER = new Uuid(11, 12);
    private static final VoteMark.Vote VOTE = new VoteMark.Vote(7, "2");
    private static final Map<String, String> RAFT = Map.ofEntries(
            OperatedQuorum.IGNORE_PAUSES,
            Map.entry("raft.server.log.segment.size.max", "16KB"),
            Map.entry("raft.server.log.preallocated.size", "4KB"),
            Map.entry("raft.server.log.purge.gap", "1"),
            Map.entry("raft.server.log.purge.preservation.log.num", "60"));

    private Path directory = Path.of("");
    private final Map<String, byte[]> files = new TreeMap<>();
    private final Map<String, byte[]> older = new TreeMap<>();
    private final Map<String, byte[]> ofAnother = new TreeMap<>();
    private final Map<String, Integer> flips = new TreeMap<>();
    private MetadataImage written = MetadataImage.EMPTY;
    private List<String> entries = List.of();
    private RaftLogFiles.Contents log = new RaftLogFiles.Contents(-1, -1, 0, List.of(), List.of(), null);

    @BeforeAll
    void write(@TempDir Path root) throws Exception {
        directory = root.resolve("another");
        write(2, 140);
        ofAnother.putAll(read());
        directory = root.resolve("voter");
        write(1, 150);
        // One that is out of the log for long has voted since.
        QuorumDirectory.open(directory, 1, CLUSTER, new SplittableRandom(1))
                .voteMark()
                .write(VOTE);
        Path vote = only("raft-meta");
        Files.writeString(vote, "#\nterm=" + VOTE.term() + "\nvotedFor=" + VOTE.candidate() + "\n");
        files.putAll(read());
        log = RaftLogFiles.read(only("raft-meta").resolveSibling(""), null, Long.MAX_VALUE - 1, List.of());
        assertThat(files.keySet().stream().map(DamagedMetadataTest::kind).distinct())
                .contains(
                        "quorum.properties",
                        "commit.mark",
                        "vote.mark",
                        "voters.mark",
                        "log.mark",
                        "raft-meta",
                        "raft-meta.conf",
                        "log",
                        "snapshot",
                        "md5");
        assertThat(log.first()).isPositive();
        entries = entries();
    }

    @AfterAll
    void tell() {
        System.out.println("FLIPPED BITS by kind of file and outcome: " + flips);
    }

    private void write(int nodeId, int batches) throws Exception {
        try (var voter = new Lone(nodeId)) {
            int epoch = voter.awaitReady();
            voter.append(
                    epoch,
                    Bootstrap.records(CLUSTER, ControllerSettings.DEFAULTS, new SplittableRandom(1))
                            .toArray(MetadataRecord[]::new));
            for (int i = 0; i < batches; i++) {
                voter.append(epoch, config("key-" + i % 20, "x".repeat(500) + nodeId + "." + i));
                if (i % 40 == 39) {
                    voter.quorum.takeSnapshot().get(30, TimeUnit.SECONDS);
                }
                if (i == batches / 2) {
                    older.clear();
                    Await.until("a read during which the running voter renames no file", () -> {
                        older.putAll(read());
                        return true;
                    });
                }
            }
            written = voter.quorum.applied().image();
        }
    }

    private static MetadataRecord config(String key, String value) {
        return MetadataRecords.of(ConfigRecord.newBuilder()
                .setResourceType(ConfigResource.Type.BROKER.code())
                .setName(key)
                .setValue(value)
                .build());
    }

    /// A quorum of one.
    private final class Lone implements QuorumListener, AutoCloseable {
        private final BlockingQueue<Integer> ready = new LinkedBlockingQueue<>();
        private final RatisQuorum quorum;

        Lone(int nodeId) throws IOException {
            var opened = QuorumDirectory.open(directory, nodeId, CLUSTER, new SplittableRandom(nodeId));
            var self = new Voter(nodeId, Uuid.ZERO, "", 0);
            var settings = new RatisQuorumConfig(
                    opened.raftDirectory(), CLUSTER, self, List.of(self), 500, 1000, 20 << 20, 3_600_000, RAFT);
            quorum = new RatisQuorum(
                    settings, opened, RaftTransport.none(), TIME, new QuorumMetrics() {}, new FaultHandler.Recording());
            quorum.start(this);
        }

        int awaitReady() throws InterruptedException {
            return Objects.requireNonNull(ready.poll(30, TimeUnit.SECONDS));
        }

        void append(int epoch, MetadataRecord... records) throws Exception {
            quorum.append(MetadataBatch.newBuilder()
                            .setEpoch(epoch)
                            .setControllerId(1)
                            .setCreatedMs(1)
                            .addAllRecords(List.of(records))
                            .build())
                    .get(30, TimeUnit.SECONDS);
        }

        @Override
        public void onLeaderReady(int epoch) {
            ready.add(epoch);
        }

        @Override
        public void onLeadershipLost() {}

        @Override
        public void onLeaderChanged(int leaderId) {}

        @Override
        public void close() {
            quorum.close();
        }
    }

    // ---- files

    private static String kind(String name) {
        String file = name.substring(name.lastIndexOf('/') + 1);
        if (file.endsWith(".md5")) {
            return "md5";
        }
        return file.startsWith("log_") ? "log" : file.startsWith("snapshot") ? "snapshot" : file;
    }

    private Map<String, byte[]> read() throws IOException {
        var found = new TreeMap<String, byte[]>();
        try (Stream<Path> all = LiveFiles.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                // The marks of the admission are empty, and go a moment after the first commit.
                if (!file.endsWith("in_use.lock")
                        && !file.endsWith("founder.mark")
                        && !file.endsWith("recovering.mark")) {
                    found.put(directory.relativize(file).toString(), Files.readAllBytes(file));
                }
            }
        }
        return found;
    }

    private byte[] content(String name) {
        return Objects.requireNonNull(files.get(name));
    }

    private Path only(String name) throws IOException {
        try (Stream<Path> all = LiveFiles.walk(directory)) {
            return all.filter(file -> file.endsWith(name)).findFirst().orElseThrow();
        }
    }

    /// Puts all files back, but for one.
    private void restore(String name, byte @Nullable [] content) throws IOException {
        try (Stream<Path> all = LiveFiles.walk(directory)) {
            for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                if (Files.isRegularFile(file)
                        && !files.containsKey(directory.relativize(file).toString())) {
                    Files.delete(file);
                }
            }
        }
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Path path = directory.resolve(file.getKey());
            if (!Files.exists(path) || !Arrays.equals(Files.readAllBytes(path), file.getValue())) {
                Files.write(path, file.getValue());
            }
        }
        if (content == null) {
            Files.delete(directory.resolve(name));
        } else {
            Files.write(directory.resolve(name), content);
        }
    }

    // ---- files of a newer release

    @Test
    void aNewerMarkIsRefusedAndKept() throws IOException {
        for (String name : List.of("commit.mark", "vote.mark", "voters.mark", "log.mark")) {
            var newer = ByteBuffer.wrap(content(name).clone());
            var crc = new CRC32C();
            int length = newer.getInt(20);
            crc.update(newer.put(20, (byte) 9).array(), 4, 20 + length);
            restore(name, newer.putInt(0, (int) crc.getValue()).array());
            isRefusedAsNewer();
        }
    }

    @Test
    void aNewerSnapshotIsRefusedAndKeptButAFlippedVersionIsCorruption() throws IOException {
        String name = files.keySet().stream()
                .filter(it -> kind(it).equals("snapshot"))
                .max(Comparator.comparingLong(it -> Long.parseLong(it.substring(it.lastIndexOf('_') + 1))))
                .orElseThrow();
        byte[] newer = content(name).clone();
        newer[7] = 9;
        restore(name, newer);
        assertThat(check("a flipped version")).isTrue();

        restore(name, newer);
        var file = directory.resolve(name).toFile();
        MD5FileUtil.saveMD5File(file, MD5FileUtil.computeMd5ForFile(file));
        isRefusedAsNewer();
    }

    private void isRefusedAsNewer() throws IOException {
        Map<String, byte[]> before = read();
        QuorumDirectory opened = QuorumDirectory.open(directory, 1, CLUSTER, new SplittableRandom(5));
        var raftFiles = new RaftFiles(
                directory,
                opened.groupDirectory(),
                CLUSTER,
                opened.directoryId(),
                opened.commitMark(),
                opened.voteMark());
        assertThatThrownBy(raftFiles::check)
                .isInstanceOf(NewerFormatException.class)
                .hasMessageContainingAll(directory.toString(), "format version 9");
        assertThat(read()).containsExactlyEntriesOf(before);
    }

    // ---- what comes of it

    /// @return whether it starts
    private boolean check(String what) throws IOException {
        try {
            QuorumDirectory opened = QuorumDirectory.open(directory, 1, CLUSTER, new SplittableRandom(5));
            var found = new RaftFiles(
                            directory,
                            opened.groupDirectory(),
                            CLUSTER,
                            opened.directoryId(),
                            opened.commitMark(),
                            opened.voteMark())
                    .check();
            var now =
                    RaftLogFiles.read(opened.groupDirectory().resolve("current"), null, Long.MAX_VALUE - 1, List.of());
            assertThat(now.last()).as(what).isEqualTo(log.last());
            // What a snapshot covers may be missing.
            var left = entries();
            assertThat(left.equals(entries.subList(entries.size() - left.size(), entries.size())))
                    .as(what)
                    .isTrue();
            assertThat(found).as(what).isNotNull();
            assertThat(now.first()).as(what).isLessThanOrEqualTo(found.index() + 1);
            String snapshot = files.keySet().stream()
                    .filter(name -> name.endsWith("snapshot." + found.term() + "_" + found.index()))
                    .findFirst()
                    .orElseThrow();
            var original = ImageReader.read(new ByteArrayInputStream(content(snapshot)));
            assertThat(found.image().sameContents(original.image())).as(what).isTrue();
            String vote = Files.readString(only("raft-meta"), StandardCharsets.UTF_8);
            assertThat(vote)
                    .as(what)
                    .satisfiesAnyOf(
                            text -> assertThat(text).contains("term=7\n", "votedFor=2\n"),
                            // Another term than the one it voted in, and a later one.
                            text -> assertThat(Long.parseLong(text.replaceAll("(?s).*term=(\\d+)\n.*", "$1")))
                                    .isGreaterThan(7));
            assertThat(Files.readAllBytes(only("raft-meta.conf"))).as(what).isEqualTo(conf());
            return true;
        } catch (IOException e) {
            assertThat(e.getMessage()).as(what).contains(directory.toString());
            assertThat(e.getMessage())
                    .as(what)
                    .containsAnyOf("Restore", "set node.id", "use the directory", "run that");
            if (String.valueOf(e.getMessage()).contains("while the other voters are up")) {
                assertThat(e.getMessage()).as(what).contains("moldau quorum recover");
            }
            return false;
        }
    }

    /// All entries of the log that count.
    private List<String> entries() throws IOException {
        var found = new ArrayList<String>();
        MetadataFiles.read(directory, new MetadataFiles.Visitor() {
            @Override
            public void snapshot(Path file, long index, int term) {}

            @Override
            public void snapshotRecord(MetadataRecord record) {}

            @Override
            public void segment(Path file) {}

            @Override
            public void batch(long index, int term, boolean committed, MetadataBatch batch) {
                found.add(index + " " + term + " " + batch);
            }

            @Override
            public void voters(long index, int term, List<String> voters) {
                found.add(index + " " + term + " " + voters);
            }

            @Override
            public void other(long index, int term, String kind) {}

            @Override
            public void damage(Path file, String reason) {
                found.add(file + " " + reason);
            }
        });
        return found;
    }

    private byte[] conf() {
        return files.entrySet().stream()
                .filter(file -> file.getKey().endsWith("raft-meta.conf"))
                .findFirst()
                .orElseThrow()
                .getValue();
    }

    @Seeds(count = 150)
    void aFlippedBitInAnyFile(long seed) throws IOException {
        var random = new Random(seed);
        var kinds = files.keySet().stream()
                .map(DamagedMetadataTest::kind)
                .distinct()
                .toList();
        String kind = kinds.get(random.nextInt(kinds.size()));
        var names =
                files.keySet().stream().filter(name -> kind(name).equals(kind)).toList();
        String name = names.get(random.nextInt(names.size()));
        byte[] content = content(name).clone();
        int bit = random.nextInt(content.length * 8);
        content[bit / 8] ^= (byte) (1 << bit % 8);
        restore(name, content);
        boolean starts = check("bit " + bit % 8 + " of byte " + bit / 8 + " of " + name);
        flips.merge(kind + (starts ? " starts with all" : " refused"), 1, Integer::sum);
        if (List.of("commit.mark", "vote.mark", "voters.mark", "log.mark", "raft-meta", "raft-meta.conf", "md5")
                .contains(kind)) {
            assertThat(starts).as(name).isTrue();
        }
    }

    @Test
    void eachFileMissingEmptyOlderOrOfAnother() throws IOException {
        for (String name : files.keySet()) {
            restore(name, null);
            check(name + " missing");
            restore(name, new byte[0]);
            check(name + " empty");
            if (older.containsKey(name)) {
                restore(name, older.get(name));
                check(name + " an older one");
            }
            if (ofAnother.containsKey(name)) {
                restore(name, ofAnother.get(name));
                check(name + " of another voter");
            }
        }
    }

    @Test
    void aDamagedSnapshotIsMadeUpForByTheOneBeforeAndTheLog() throws Exception {
        var newest = files.keySet().stream()
                .filter(name -> kind(name).equals("snapshot"))
                .max(Comparator.comparingInt(name -> Integer.parseInt(name.substring(name.lastIndexOf('_') + 1))))
                .orElseThrow();
        byte[] content = content(newest).clone();
        content[content.length / 2] ^= 4;
        restore(newest, content);
        try (var voter = new Lone(1)) {
            voter.awaitReady();
            assertThat(voter.quorum.applied().image().sameContents(written)).isTrue();
        }
        assertThat(directory
                        .resolve(newest)
                        .resolveSibling("damaged." + Path.of(newest).getFileName()))
                .exists();
    }

    @ParameterizedTest
    @CsvSource({
        "log_inprogress, true",
        "log_inprogress, false",
        "log_[0-9], true",
        "log_[0-9], false",
        "snapshot[.0-9_]*$, true",
        "snapshot[.0-9_]*$, false"
    })
    void aStopRepairsFilesFromMemory(String name, boolean deleted) throws Exception {
        restore("commit.mark", content("commit.mark"));
        MetadataImage before;
        try (var voter = new Lone(1)) {
            voter.append(voter.awaitReady(), config("last", "before the stop"));
            before = voter.quorum.applied().image();
            for (String file : read().keySet()) {
                if (Pattern.compile(name).matcher(file).find()) {
                    corrupt(directory.resolve(file), deleted);
                }
            }
        }
        assertThat(entries()).noneMatch(entry -> entry.startsWith(directory.toString()));
        try (var voter = new Lone(1)) {
            int epoch = voter.awaitReady();
            assertThat(voter.quorum.applied().image().sameContents(before)).isTrue();
            voter.append(epoch, config("last", "after the stop"));
            before = voter.quorum.applied().image();
        }
        try (var voter = new Lone(1)) {
            voter.awaitReady();
            assertThat(voter.quorum.applied().image().sameContents(before)).isTrue();
        }
    }

    @Test
    @RunsIn(Part.CI)
    void aRunningVoterRestoresItsDeletedOpenFile() throws Exception {
        restore("commit.mark", content("commit.mark"));
        MetadataImage before;
        try (var voter = new Lone(1)) {
            int epoch = voter.awaitReady();
            Path current = only("raft-meta").resolveSibling("");
            voter.append(epoch, config("first", "before the deletion"));
            Files.delete(RaftLogFiles.files(current).getLast());
            voter.append(epoch, config("second", "in the deleted file"));

            voter.append(voter.awaitReady(), config("third", "in a new file"));
            before = voter.quorum.applied().image();

            // What a start after a kill would find.
            assertThat(SurvivingLog.read(directory).orElseThrow().image().sameContents(before))
                    .isTrue();
        }
        try (var voter = new Lone(1)) {
            voter.awaitReady();
            assertThat(voter.quorum.applied().image().sameContents(before)).isTrue();
        }
    }

    /// A snapshot would lack the entries that a follower has acknowledged and not applied.
    @Test
    void aStopRestoresAnOpenFileThatWasJustDeleted() throws Exception {
        restore("commit.mark", content("commit.mark"));
        Path open;
        try (var voter = new Lone(1)) {
            voter.append(voter.awaitReady(), config("last", "in the deleted file"));
            open = RaftLogFiles.files(only("raft-meta").resolveSibling("")).getLast();
            Files.delete(open);
        }

        assertThat(open).content(StandardCharsets.ISO_8859_1).contains("in the deleted file");
    }

    @Test
    void anOpenSegmentThatEndsBeforeTheSnapshotIsDeleted() throws Exception {
        restore("commit.mark", content("commit.mark"));
        Path open;
        byte[] earlier;
        MetadataImage before;
        try (var voter = new Lone(1)) {
            int epoch = voter.awaitReady();
            open = RaftLogFiles.files(only("raft-meta").resolveSibling("")).getLast();
            earlier = Files.readAllBytes(open);
            voter.append(epoch, config("last", "only in the snapshot"));
            voter.quorum.takeSnapshot().get(30, TimeUnit.SECONDS);
            before = voter.quorum.applied().image();
        }
        Files.write(open, earlier);

        try (var voter = new Lone(1)) {
            int epoch = voter.awaitReady();
            assertThat(voter.quorum.applied().image().sameContents(before)).isTrue();
            voter.append(epoch, config("last", "after the snapshot"));
        }
    }

    @Test
    void aStopDoesNotForgetAnAcknowledgedEntryThatIsNotApplied() throws IOException {
        restore("commit.mark", content("commit.mark"));
        QuorumDirectory opened = QuorumDirectory.open(directory, 1, CLUSTER, new SplittableRandom(5));
        var raftFiles = new RaftFiles(
                directory,
                opened.groupDirectory(),
                CLUSTER,
                opened.directoryId(),
                opened.commitMark(),
                opened.voteMark());
        var acknowledged = new CommitMark.Mark((int) log.lastTerm(), log.last(), log.last() + 1, 0);

        assertThatThrownBy(() -> raftFiles.verify(acknowledged, log.last()))
                .hasMessageContaining("entry " + (log.last() + 1) + " was there");
        raftFiles.mark(acknowledged);
        assertThat(check("an acknowledged entry is missing")).isFalse();
    }

    private static void corrupt(Path file, boolean deleted) throws IOException {
        if (deleted) {
            Files.delete(file);
        } else {
            byte[] bytes = Files.readAllBytes(file);
            bytes[12] ^= 4;
            Files.write(file, bytes, StandardOpenOption.WRITE);
        }
    }

    @Test
    void anUnreadableSegmentThatASnapshotCoversIsDeleted() throws IOException {
        restore("commit.mark", content("commit.mark"));
        Path oldest = RaftLogFiles.files(only("raft-meta").resolveSibling("")).getFirst();
        Files.delete(oldest);
        Files.createDirectory(oldest);
        assertThat(check("a segment whose read fails")).isTrue();
        assertThat(oldest).doesNotExist();
    }

    @Test
    void aRecoveryReportsACorruptSegmentUnlessASnapshotCoversIt() throws IOException {
        restore("commit.mark", content("commit.mark"));
        List<Path> segments = RaftLogFiles.files(only("raft-meta").resolveSibling(""));
        corrupt(segments.getFirst(), false);
        var source = SurvivingLog.read(directory).orElseThrow();
        assertThat(source.corruption()).isEmpty();
        assertThat(source.image().sameContents(written)).isTrue();

        corrupt(segments.getLast(), false);
        assertThat(SurvivingLog.read(directory).orElseThrow().corruption())
                .startsWith(segments.getLast() + " is corrupt");
    }
}
