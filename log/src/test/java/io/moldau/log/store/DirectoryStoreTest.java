package io.moldau.log.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.storage.NioLogStorage;
import io.moldau.log.store.StoreException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest extends StoreContract {

    @TempDir
    Path directory;

    @Override
    protected ObjectStore store() {
        return new DirectoryStore(new NioLogStorage(), directory.resolve("store"), new Random(1));
    }

    @Test
    void onlyTheOwnerAndTheGroupHaveAccessToAnObject() throws Exception {
        String usual = permissions(Files.createFile(directory.resolve("usual")));

        store().put("cuts/cut", new byte[1]);

        assertThat(permissions(directory.resolve("store/cuts/cut"))).isEqualTo(usual.substring(0, 6) + "---");
    }

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void aFolderIsListedInThePlaceOfItsKeys() throws Exception {
        List<String> keys = List.of("1-x", "1/a", "1/b", "10");
        for (String key : keys) {
            store().put(key, new byte[1]);
        }

        for (int i = 0; i < keys.size(); i++) {
            assertThat(store().list("", i == 0 ? "" : keys.get(i - 1), 1))
                    .extracting(ObjectStore.Entry::key)
                    .containsExactly(keys.get(i));
        }
    }

    @Test
    void whatACrashedUploadLeftIsHiddenAndCanBeAborted() throws Exception {
        Path partition = Files.createDirectories(directory.resolve("store/t/0"));
        Path old = Files.createFile(partition.resolve(".upload-0123456789abcdef-old.log"));
        Path running = Files.createFile(partition.resolve(".upload-0123456789abcdef-new.log"));

        assertThat(store().list("", "", 10)).isEmpty();
        assertThat(store().abortUploads("t/", "t/0/old.log"::equals)).isEqualTo(1);
        assertThat(old).doesNotExist();
        assertThat(running).exists();
    }

    @Test
    void aFramedObjectWithAnyFlippedByteIsCorruptAndANewerOneIsNot() throws Exception {
        var format = new ObjectFormat("sample", 7, 1, 100);
        format.put(store(), "framed", new byte[] {1, 2, 3});
        assertThat(format.get(store(), "framed").remaining()).isEqualTo(3);

        byte[] stored = store().get("framed", 100);
        for (int i = 0; i < stored.length; i++) {
            byte[] flipped = stored.clone();
            flipped[i] ^= 1;
            Files.write(directory.resolve("store/framed"), flipped);
            assertThat(kindOf(() -> format.get(store(), "framed"))).isEqualTo(Kind.CORRUPT);
        }

        new ObjectFormat("sample", 7, 2, 100).put(store(), "framed", new byte[0]);
        assertThat(kindOf(() -> format.get(store(), "framed"))).isEqualTo(Kind.NEWER_FORMAT);
    }
}
