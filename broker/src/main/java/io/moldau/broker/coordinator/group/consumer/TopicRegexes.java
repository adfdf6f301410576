package io.moldau.broker.coordinator.group.consumer;

import com.google.re2j.PatternSyntaxException;
import io.moldau.broker.config.ClientPatterns;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.image.MetadataImage;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Expressions in the syntax of RE2, whose matching takes time in proportion to the text whatever the expression, so
/// that clients may send any.
public final class TopicRegexes {

    private TopicRegexes() {}

    /// @throws ApiException INVALID_REGULAR_EXPRESSION
    public static void validate(String regex) {
        try {
            ClientPatterns.compile(regex);
        } catch (PatternSyntaxException malformed) {
            throw new ApiException(
                    Errors.INVALID_REGULAR_EXPRESSION,
                    "'" + regex + "' is not a valid RE2 regular expression: " + malformed.getDescription() + ".");
        }
    }

    /// Which topics each expression stands for: those whose whole name it matches. Takes its time where there are many
    /// topics.
    ///
    /// @param sees which topics may be among them
    public static Map<String, ResolvedRegex> resolve(
            Set<String> regexes, MetadataImage image, Predicate<String> sees, long nowMs) {
        var resolved = new TreeMap<String, ResolvedRegex>();
        for (var regex : regexes) {
            var topics = new TreeSet<String>();
            try {
                var pattern = ClientPatterns.compile(regex);
                for (var topic : image.topics().topics()) {
                    if (pattern.matches(topic.name()) && sees.test(topic.name())) {
                        topics.add(topic.name());
                    }
                }
            } catch (PatternSyntaxException malformed) {
                // Written by a broker whose syntax knew more: it stands for nothing here.
                topics.clear();
            }
            resolved.put(regex, new ResolvedRegex(topics, image.offset(), nowMs));
        }
        return resolved;
    }
}
