package io.moldau.metadata.controller.op;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.message.CreateAclsRequestData;
import io.moldau.wire.message.CreateAclsRequestData.AclCreation;
import io.moldau.wire.message.CreateAclsResponseData;
import io.moldau.wire.message.DeleteAclsRequestData;
import io.moldau.wire.message.DeleteAclsRequestData.DeleteAclsFilter;
import io.moldau.wire.message.DeleteAclsResponseData;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AclOperationsTest {

    private final CreateAcls create = new CreateAcls(new Random(1));
    private final DeleteAcls delete = new DeleteAcls();
    private MetadataImage image = MetadataImage.EMPTY;

    private static AclCreation acl(String name) {
        return new AclCreation()
                .setResourceType(ResourceType.TOPIC.code())
                .setResourceName(name)
                .setResourcePatternType(PatternType.LITERAL.code())
                .setPrincipal("User:alice")
                .setHost("*")
                .setOperation(AclOperation.READ.code())
                .setPermissionType(AclPermission.ALLOW.code());
    }

    private static DeleteAclsFilter filter(@Nullable String name, PatternType type) {
        return new DeleteAclsFilter()
                .setResourceTypeFilter(ResourceType.ANY.code())
                .setResourceNameFilter(name)
                .setPatternTypeFilter(type.code())
                .setPrincipalFilter(null)
                .setHostFilter(null)
                .setOperation(AclOperation.ANY.code())
                .setPermissionType(AclPermission.ANY.code());
    }

    private CreateAclsResponseData create(AclCreation... creations) {
        return apply(create.plan(image, new CreateAclsRequestData().setCreations(List.of(creations))));
    }

    private DeleteAclsResponseData delete(DeleteAclsFilter... filters) {
        return apply(delete.plan(image, new DeleteAclsRequestData().setFilters(List.of(filters))));
    }

    private <T> T apply(ControllerResult<T> result) {
        var delta = new MetadataDelta(image);
        delta.replayAll(result.records());
        image = delta.current();
        return result.response();
    }

    private List<String> names() {
        return image.security().acls().entries().values().stream()
                .map(AclEntry::resourceName)
                .sorted()
                .toList();
    }

    @Test
    void whatIsThereAlreadyIsNotWrittenAgain() {
        assertThat(create(acl("a"), acl("a"), acl("b")).results())
                .hasSize(3)
                .allMatch(result -> result.errorCode() == 0);
        create(acl("a"));
        assertThat(names()).containsExactly("a", "b");
    }

    @Test
    void eachRefusalSaysWhatIsWrongAndTheRestIsCreated() {
        var response = create(
                acl("good"),
                acl(""),
                acl("t").setResourceType(ResourceType.CLUSTER.code()),
                acl("t").setResourceType(ResourceType.ANY.code()),
                acl("t").setResourcePatternType(PatternType.MATCH.code()),
                acl("t").setOperation(AclOperation.ANY.code()),
                acl("t").setPermissionType(AclPermission.ANY.code()),
                acl("t").setPrincipal("alice"),
                acl("t").setHost(""),
                acl("t").setHost("10.0.0.0/33"),
                acl("t").setHost("example.com/8"));
        assertThat(response.results().getFirst().errorCode()).isZero();
        assertThat(response.results().subList(1, 11))
                .allMatch(result -> result.errorCode() == Errors.INVALID_REQUEST.code());
        assertThat(response.results().stream().map(result -> String.valueOf(result.errorMessage())))
                .containsExactly(
                        "null",
                        "The ACL names no resource. Give a name, or * for all.",
                        "An ACL for the cluster must call it kafka-cluster",
                        "An ACL needs a definite resource type, not ANY",
                        "An ACL needs a definite pattern type, not MATCH",
                        "An ACL needs a definite operation, not ANY",
                        "An ACL needs a definite permission, not ANY",
                        "The principal 'alice' has no type. Write it like User:alice.",
                        "The ACL names no host. Give an address, a network, or * for all.",
                        "'10.0.0.0/33' is not a valid network: the prefix length must be from 0 to 32",
                        "'example.com/8' is not a valid network: the part before the slash is not an address");
        assertThat(names()).containsExactly("good");
    }

    @Test
    void filtersFindByNameByPatternAndByWhatCountsForAResource() {
        AclCreation prefixed = acl("ab").setResourcePatternType(PatternType.PREFIXED.code());
        create(acl("abc"), acl("ab"), acl("*"), prefixed, acl("x"));
        assertThat(delete(filter("ab", PatternType.LITERAL), filter("ab", PatternType.ANY)).filterResults().stream()
                        .map(result -> result.matchingAcls().size()))
                .containsExactly(1, 2);
        assertThat(names()).containsExactly("*", "abc", "x");
        create(prefixed);
        delete(filter("abc", PatternType.MATCH));
        assertThat(names()).containsExactly("x");
        assertThat(delete(filter("x", PatternType.UNKNOWN))
                        .filterResults()
                        .getFirst()
                        .errorMessage())
                .isEqualTo("The filter has an unknown resource type or pattern type.");
        assertThat(delete(filter("x", PatternType.ANY).setOperation((byte) 99))
                        .filterResults()
                        .getFirst()
                        .errorMessage())
                .isEqualTo("The filter has an unknown operation or permission.");
        assertThat(names()).containsExactly("x");
    }

    @Test
    void aRequestChangesTenThousandAtMost() {
        AclCreation[] many = IntStream.rangeClosed(0, CreateAcls.MAX_RECORDS)
                .mapToObj(i -> acl("t" + i))
                .toArray(AclCreation[]::new);
        assertThatThrownBy(() -> create(many))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.error()).isEqualTo(Errors.POLICY_VIOLATION));
        create(List.of(many).subList(0, CreateAcls.MAX_RECORDS).toArray(AclCreation[]::new));
        create(acl("one more"));
        assertThatThrownBy(() -> delete(filter(null, PatternType.ANY)))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.error()).isEqualTo(Errors.INVALID_REQUEST))
                .hasMessage("One request deletes at most 10000 ACLs. Use narrower filters.");
        assertThat(names()).hasSize(CreateAcls.MAX_RECORDS + 1);
    }

    @Test
    void filtersThatMultiplyTheResponseOrTheWorkAreRefused() {
        create(IntStream.range(0, 1000).mapToObj(i -> acl("t" + i)).toArray(AclCreation[]::new));
        var overlapping = Collections.nCopies(100, filter(null, PatternType.ANY));
        var many = Collections.nCopies(20_001, filter("none", PatternType.LITERAL));

        assertThatThrownBy(() -> delete(overlapping.toArray(DeleteAclsFilter[]::new)))
                .hasMessageContaining("overlap less");
        assertThatThrownBy(() -> delete(many.toArray(DeleteAclsFilter[]::new)))
                .hasMessageContaining("at most 20000 filters");
    }
}
