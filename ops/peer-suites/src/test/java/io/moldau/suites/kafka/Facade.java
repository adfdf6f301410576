package io.moldau.suites.kafka;

import java.util.HashMap;
import java.util.Map;
import org.mockito.Mockito;
import org.mockito.invocation.InvocationOnMock;
import org.mockito.stubbing.Answer;

/// Builds an object of one of Kafka's server classes that answers the named methods and fails the test on any other.
final class Facade<T> {
    private final Class<T> type;
    private final Map<String, Answer<?>> answers = new HashMap<>();

    private Facade(Class<T> type) {
        this.type = type;
    }

    static <T> Facade<T> of(Class<T> type) {
        return new Facade<>(type).on("toString", _ -> type.getSimpleName());
    }

    /// An object with a single method.
    static <T> T of(Class<T> type, String method, Answer<?> answer) {
        return of(type).on(method, answer).build();
    }

    Facade<T> on(String method, Answer<?> answer) {
        answers.put(method, answer);
        return this;
    }

    Facade<T> does(String method, Runnable action) {
        return on(method, _ -> {
            action.run();
            return null;
        });
    }

    T build() {
        return Mockito.mock(type, Mockito.withSettings().stubOnly().defaultAnswer(this::answer));
    }

    private Object answer(InvocationOnMock call) throws Throwable {
        String method = call.getMethod().getName();
        Answer<?> answer = answers.get(method);
        if (answer == null) {
            // Kafka's tests retry on exceptions and failed assertions until their time is up, but not on this.
            throw new NoSuchMethodError("The test reaches into Kafka's server: " + type.getSimpleName() + "." + method);
        }
        return answer.answer(call);
    }
}
