package io.moldau.ops.reference;

import io.moldau.testing.Await;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.ConfigResource;

/// Stands between the commands of a batch and prints nothing: waits until broker 1 moves no replica between its
/// directories any more, and cordons those it is to cordon. What a tool asks for counts some moments after its end.
public final class DirectoriesSettled {

    private DirectoriesSettled() {}

    /// @param args `--bootstrap-server`, the address, and the value that `cordoned.log.dirs` has to have
    public static void main(String[] args) throws Exception {
        String cordoned = args.length > 2 ? args[2] : "";
        try (var admin = Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, args[1]))) {
            Await.whileTrue(() -> moves(admin) || !cordoned(admin).equals(cordoned));
        }
    }

    private static boolean moves(Admin admin) throws ExecutionException, InterruptedException {
        return admin.describeLogDirs(List.of(1)).allDescriptions().get().values().stream()
                .flatMap(broker -> broker.values().stream())
                .flatMap(directory -> directory.replicaInfos().values().stream())
                .anyMatch(replica -> replica.isFuture());
    }

    private static String cordoned(Admin admin) throws ExecutionException, InterruptedException {
        var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        Config settings = Objects.requireNonNull(
                admin.describeConfigs(List.of(broker)).all().get().get(broker));
        String value = settings.get("cordoned.log.dirs").value();
        return value == null ? "" : value;
    }
}
