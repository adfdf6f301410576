// On the package, because GreetingsIT is also compiled outside this build.
@RunsIn({Part.CI, Part.RELEASE})
@NullMarked
package io.moldau.testcontainers;

import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import org.jspecify.annotations.NullMarked;
