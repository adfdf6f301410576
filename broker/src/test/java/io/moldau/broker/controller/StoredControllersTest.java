package io.moldau.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.MoldauVersion;
import io.moldau.common.disk.FileFormat;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredControllersTest {

    private static final ControllerAddress ONE = new ControllerAddress(1, "one", 9093);
    private static final ControllerAddress TWO = new ControllerAddress(2, "fe80::2", 9093);

    private final LogStorage storage = NodeServices.real().storage();
    private MoldauVersion stamp = MoldauVersion.LEVEL_2;

    @TempDir
    private Path data;

    private NodeConfig naming(String controller) {
        return NodeConfig.fromProperties(Map.of(
                "node.id",
                "7",
                "process.roles",
                "broker",
                "log.dirs",
                data.toString(),
                "controller.quorum.bootstrap.servers",
                controller));
    }

    private StoredControllers writer() {
        return new StoredControllers(naming("one:9093"), storage, List.of(data), _ -> stamp, Runnable::run);
    }

    private List<String> read(String configured) {
        return StoredControllers.read(storage, naming(configured)).stream()
                .map(ControllerAddress::hostAndPort)
                .toList();
    }

    @Test
    void theAddressesCountOnlyUnderTheSameSettings() {
        writer().accept(List.of(ONE, TWO));

        assertThat(read("one:9093")).containsExactly("[fe80::2]:9093");
        assertThat(read("staging:9093")).isEmpty();
        assertThat(FileFormat.of(ControllersFile.NAME)).contains(FileFormat.CONTROLLERS);

        writer().accept(List.of(ONE));
        assertThat(read("one:9093")).isEmpty();
    }

    @Test
    void nothingIsWrittenBelowLevelTwoOrWhileTheSettingsNameAll() {
        StoredControllers writer = writer();
        writer.accept(List.of(ONE));
        stamp = MoldauVersion.LEVEL_1;
        writer.accept(List.of(TWO));
        assertThat(data).isEmptyDirectory();

        stamp = MoldauVersion.LEVEL_2;
        writer.accept(List.of(TWO));
        assertThat(read("one:9093")).hasSize(1);
    }

    @Test
    void aCorruptFileIsIgnored() throws IOException {
        writer().accept(List.of(TWO));
        Path file = data.resolve(ControllersFile.NAME);
        Files.writeString(file, Files.readString(file).replace("::2", "::3"));

        assertThat(read("one:9093")).isEmpty();
    }
}
