package io.moldau.suites.kafka;

import java.util.stream.Stream;
import org.apache.kafka.common.test.junit.ClusterTestExtensions;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/// Lets Kafka's extension turn its annotations into clusters, without its check for leaked threads: that would find
/// those of the tests that run beside.
public final class ClusterTestProvider implements TestTemplateInvocationContextProvider {
    private final ClusterTestExtensions kafka = new ClusterTestExtensions();

    @Override
    public boolean supportsTestTemplate(ExtensionContext context) {
        return KafkaTests.isClusterTest(context.getRequiredTestMethod());
    }

    /// A test that asks for both combined and separate controllers runs with separate ones only, which halves its cost.
    @Override
    public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(ExtensionContext context) {
        var all = kafka.provideTestTemplateInvocationContexts(context).toList();
        var separate = all.stream()
                .filter(run -> run.getDisplayName(0).contains("Type=Raft-Isolated"))
                .toList();
        return (separate.isEmpty() ? all : separate).stream();
    }
}
