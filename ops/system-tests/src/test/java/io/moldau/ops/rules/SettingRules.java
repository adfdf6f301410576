package io.moldau.ops.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.junit.ArchTest;
import io.moldau.common.config.ConfigKey;
import io.moldau.testing.Checkout;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A setting that `configuration.md` calls used has an effect: product code reads its key, and reads each component
/// of the records that carry the values on. Part of [ModuleRulesTest], whose import of the classes it shares.
@RunsIn(Part.CI)
final class SettingRules {

    private static final Pattern USED = Pattern.compile("(?m)^\\| `([^`]+)` \\|.*\\| used \\|");

    /// They only define and validate.
    private static final Pattern WITHOUT_EFFECT = Pattern.compile("\\w+Keys|SettingConstraints|KnownConfigValidator");

    /// Bounds of what clients may set for a group or send: validation is their effect.
    private static final Pattern BOUNDS = Pattern.compile("group\\.(consumer|share|streams)\\.(min|max)\\..*");

    /// Part of a released API, and documented as without effect.
    private static final Set<String> UNREAD_COMPONENTS = Set.of("LogConfig.preallocate");

    /// The controller does not see the keys' classes, and reads these by their names.
    private static final Set<String> READ_BY_NAME =
            Set.of("resource unclean.leader.election.enable", "resource moldau.delete.protection");

    private SettingRules() {}

    @ArchTest
    static void everyUsedKeyIsRead(JavaClasses classes) throws IOException, IllegalAccessException {
        Set<String> read = new HashSet<>(READ_BY_NAME);
        for (JavaField field : keyFields(classes)) {
            if (field.getAccessesToSelf().stream().anyMatch(SettingRules::hasEffect)) {
                var reflected = field.reflect();
                reflected.setAccessible(true);
                var key = (ConfigKey<?>) reflected.get(null);
                read.add(qualified(key.name(), field.getOwner().getSimpleName().endsWith("ConfigKeys")));
                key.synonyms().forEach(name -> read.add(qualified(name, false)));
            }
        }
        String page = Files.readString(Checkout.file("ops/docs/configuration.md"));
        int ofResources = page.indexOf("## Topic settings");
        List<String> used = USED.matcher(page)
                .results()
                .filter(row -> !BOUNDS.matcher(row.group(1)).matches())
                .map(row -> qualified(row.group(1), row.start() > ofResources))
                .toList();

        assertThat(used).hasSizeGreaterThan(250).contains("node.id", "resource retention.ms");
        assertThat(used.stream().filter(name -> !read.contains(name)))
                .as("keys that are documented as used, and that nothing reads")
                .isEmpty();
    }

    @ArchTest
    static void everyValueThatKeysFeedIsRead(JavaClasses classes) {
        Set<JavaClass> carriers = keyFields(classes).stream()
                .flatMap(field -> field.getAccessesToSelf().stream())
                .filter(SettingRules::hasEffect)
                .flatMap(access -> access.getOrigin().getCallsFromSelf().stream())
                .flatMap(call ->
                        Stream.of(call.getTargetOwner(), call.getTarget().getRawReturnType()))
                .filter(type -> type.isRecord() && type.getPackageName().startsWith("io.moldau"))
                .collect(Collectors.toSet());
        Set<String> unread = new TreeSet<>();
        for (JavaClass carrier : carriers) {
            for (JavaField component : carrier.getFields()) {
                if (isValue(component) && !isRead(component)) {
                    unread.add(carrier.getSimpleName() + "." + component.getName());
                }
            }
        }

        assertThat(carriers).extracting(JavaClass::getSimpleName).contains("LogConfig", "GroupCoordinatorConfig");
        assertThat(unread).containsExactlyInAnyOrderElementsOf(UNREAD_COMPONENTS);
    }

    private static String qualified(String name, boolean ofResource) {
        return ofResource && !name.endsWith(".rate") && !name.endsWith(".per.second") ? "resource " + name : name;
    }

    private static List<JavaField> keyFields(JavaClasses classes) {
        return classes.stream()
                .filter(type -> type.getPackageName().equals("io.moldau.broker.config"))
                .flatMap(type -> type.getFields().stream())
                .filter(field -> field.getRawType().isEquivalentTo(ConfigKey.class)
                        && field.getModifiers().contains(JavaModifier.STATIC))
                .toList();
    }

    private static boolean hasEffect(JavaAccess<?> access) {
        return !WITHOUT_EFFECT.matcher(access.getOriginOwner().getSimpleName()).matches();
    }

    /// Not a constant or a collaborator.
    private static boolean isValue(JavaField field) {
        JavaClass type = field.getRawType();
        return !field.getModifiers().contains(JavaModifier.STATIC)
                && (type.isPrimitive()
                        || type.isEnum()
                        || List.of("java.lang", "java.util", "java.time").contains(type.getPackageName()));
    }

    private static boolean isRead(JavaField component) {
        JavaClass carrier = component.getOwner();
        Stream<JavaCodeUnit> direct = component.getAccessesToSelf().stream()
                .filter(access -> access.getAccessType() == JavaFieldAccess.AccessType.GET)
                .map(JavaAccess::getOrigin)
                .filter(origin -> !origin.getName().equals(component.getName()));
        Stream<JavaCodeUnit> byAccessor = carrier.getMethod(component.getName()).getAccessesToSelf().stream()
                .map(JavaAccess::getOrigin);
        return Stream.concat(direct, byAccessor).anyMatch(origin -> !onlyCopies(origin, carrier));
    }

    /// A `with` method, `toBuilder` or the like.
    private static boolean onlyCopies(JavaCodeUnit method, JavaClass carrier) {
        return method.getOwner().getName().startsWith(carrier.getName())
                && (method.isConstructor()
                        || method.getName().equals("toString")
                        || method.getRawReturnType().equals(carrier)
                        || method.getRawReturnType().getSimpleName().equals("Builder"));
    }
}
