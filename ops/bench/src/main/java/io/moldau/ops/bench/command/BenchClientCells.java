package io.moldau.ops.bench.command;

import io.moldau.ops.bench.cell.Cell;
import io.moldau.ops.bench.cell.DrainCell;
import io.moldau.ops.bench.cell.Via;
import io.moldau.ops.bench.load.BenchFailure;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.load.FetchLoad;
import io.moldau.ops.bench.node.Target;
import io.moldau.ops.cli.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;

/// Cells of `moldau bench compare` whose load comes from Kafka's own clients: what takes many kinds of requests, and a
/// check that what raw load shows is true for usual clients too.
final class BenchClientCells {

    private static final Duration LONGEST = Duration.ofMinutes(10);

    private BenchClientCells() {}

    static List<Cell> all(Clients clients) {
        var transactions = new BenchTransactions(clients);
        List<Cell> ofOneNode = List.of(
                new BenchProduceCell("U1", "produce by Kafka's Java producer as it is, records of 1 KiB", clients),
                new BenchConsumeCell("U2", "read by Kafka's Java consumer as it is, records of 1 KiB", clients),
                new BenchTransactionsCell("X1", "transactions of 10 records from 4 producers", transactions),
                new DrainCell(
                        "F5",
                        "read committed records only, of transactions of 1 MB",
                        Via.PLAIN,
                        transactions::fill,
                        200,
                        FetchLoad.of(BenchTransactions.FILLED).onlyCommitted(),
                        4),
                new BenchCommitsCell("G1", "offsets committed one after the other by 10 groups", clients),
                new BenchShareCell("Q1", "read and accept by Kafka's share consumer, records of 1 KiB", clients));
        return Stream.concat(ofOneNode.stream(), OpenMessagingTraffic.cells(clients).stream())
                .toList();
    }

    static Properties properties(Target target) {
        var properties = new Properties();
        var address = target.node().address();
        properties.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, address.getHostString() + ":" + address.getPort());
        return properties;
    }

    /// Runs the same with a thread for each number from 0, and waits for all.
    ///
    /// @throws BenchFailure if one of them fails, or the bench is stopped; none is waited for then
    static <T> List<T> together(Clock clock, int threads, IntFunction<T> work) throws InterruptedException {
        var pool = Executors.newFixedThreadPool(
                threads,
                Thread.ofPlatform().daemon().name("moldau-bench-client-", 0).factory());
        try {
            List<Future<T>> running = new ArrayList<>();
            for (int i = 0; i < threads; i++) {
                int number = i;
                running.add(pool.submit(() -> work.apply(number)));
            }
            clock.await(
                    "the end of " + threads + " clients",
                    LONGEST,
                    () -> running.stream().allMatch(Future::isDone));
            List<T> results = new ArrayList<>();
            for (Future<T> one : running) {
                results.add(one.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw new BenchFailure("a client failed: " + e.getMessage(), e);
        } finally {
            var _ = pool.shutdownNow();
        }
    }
}
