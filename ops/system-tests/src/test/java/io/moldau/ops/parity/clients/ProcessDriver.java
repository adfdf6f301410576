package io.moldau.ops.parity.clients;

import io.moldau.ops.clients.ClientScript;
import io.moldau.ops.parity.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A library of another language, in a process that reads and writes lines. Owned by one thread.
final class ProcessDriver implements Driver {

    private final Process process;
    private final Path errors;
    private final Set<String> operations;

    ProcessDriver(ClientScript script, Cluster cluster) throws IOException {
        errors = Files.createTempFile(cluster.folder(), "driver", ".err");
        process = script.process(cluster.bootstrap(), cluster.saslBootstrap(), Cluster.USER, Cluster.PASSWORD)
                .redirectError(errors.toFile())
                .start();
        operations = Set.of(answerTo("its start").split(" "));
    }

    @Override
    public Set<String> operations() {
        return operations;
    }

    @Override
    public String ask(String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
        return answerTo(line);
    }

    private String answerTo(String question) throws IOException {
        var deadline = CompletableFuture.runAsync(
                process::destroyForcibly,
                CompletableFuture.delayedExecutor(Barrier.PATIENCE.toSeconds(), TimeUnit.SECONDS));
        String answer = process.inputReader().readLine();
        deadline.cancel(false);
        if (answer == null) {
            throw new IOException("The driver gave no answer to " + question + ":\n" + Files.readString(errors));
        }
        return answer;
    }

    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }
}
