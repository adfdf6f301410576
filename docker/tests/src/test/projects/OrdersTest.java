import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.junit.EmbeddedCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
@DirtiesContext
class OrdersTest {

    static final EmbeddedCluster MOLDAU = EmbeddedCluster.start();

    @DynamicPropertySource
    static void kafka(DynamicPropertyRegistry properties) {
        properties.add("spring.kafka.bootstrap-servers", MOLDAU::bootstrapServers);
    }

    @AfterAll
    static void stop() {
        MOLDAU.close();
    }

    @Configuration
    @EnableAutoConfiguration
    static class Application {}

    @Test
    void anOrderIsSent(@Autowired KafkaTemplate<String, String> kafka) throws Exception {
        assertThat(kafka.send("orders", "one").get().getRecordMetadata().offset())
                .isZero();
    }
}
