package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import org.junit.jupiter.api.Test;

/// The simulator tests the broker that a real node runs, not a copy of it.
@RunsIn(Part.CI)
class SimulatorArchitectureTest {
    @Test
    void theSimulatedNodeConstructsNoBrokerService() {
        var node = new ClassFileImporter().importClasses(SimulatedNode.class, SimulatedNode.Process.class);

        var constructed = node.stream()
                .flatMap(type -> type.getConstructorCallsFromSelf().stream())
                .map(call -> call.getTargetOwner())
                .filter(type -> type.getPackageName().startsWith("io.moldau.broker"))
                .map(type -> type.getSimpleName());

        assertThat(constructed)
                .as("the assemblies and their arguments")
                .containsOnly(
                        "NodeAssembly",
                        "BrokerAssembly",
                        "Platform",
                        "Closings",
                        "ConfigResolver",
                        "NodeDirectories",
                        "Meters",
                        "Publishers");
    }
}
