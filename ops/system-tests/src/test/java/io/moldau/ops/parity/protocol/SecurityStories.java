package io.moldau.ops.parity.protocol;

import static org.apache.kafka.common.protocol.ApiKeys.ALTER_USER_SCRAM_CREDENTIALS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_ACLS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_ACLS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_ACLS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS;
import static org.apache.kafka.common.protocol.ApiKeys.EXPIRE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.RENEW_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.SASL_AUTHENTICATE;
import static org.apache.kafka.common.protocol.ApiKeys.SASL_HANDSHAKE;

import io.moldau.ops.parity.Cluster;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/// Logins, delegation tokens, SCRAM credentials and ACLs.
final class SecurityStories {

    private static final String PLAIN = "{mechanism: 'PLAIN'}";
    private static final String CREATE_TOKEN = """
            {ownerPrincipalType: null, ownerPrincipalName: null, maxLifetimeMs: -1,
             renewers: [{principalType: 'User', principalName: '$name'}]}""";

    private SecurityStories() {}

    static void logins(Round round) {
        overSasl(round, () -> round.observe(SASL_HANDSHAKE, "offered", PLAIN));
        overSasl(round, () -> round.observe(SASL_HANDSHAKE, "not offered", "{mechanism: 'UNKNOWN'}"));
        overSasl(round, () -> logIn(round, "wrong").observe("wrong password"));
        overSasl(round, () -> logIn(round, Cluster.PASSWORD).observe("right password"));
    }

    static void withoutLogin(Round round) {
        round.observe(SASL_HANDSHAKE, "plaintext", PLAIN);
        round.observe(SASL_AUTHENTICATE, "plaintext", "{}");
        round.observe(CREATE_DELEGATION_TOKEN, "plaintext", CREATE_TOKEN);
        round.observe(RENEW_DELEGATION_TOKEN, "plaintext", "{hmac: '00'}");
        round.observe(EXPIRE_DELEGATION_TOKEN, "plaintext", "{hmac: '00'}");
        round.observe(DESCRIBE_DELEGATION_TOKEN, "plaintext", "{owners: null}");
    }

    static void tokens(Round round) {
        overSasl(round, () -> {
            logIn(round, Cluster.PASSWORD).send();
            round.observe(CREATE_DELEGATION_TOKEN, "renewer is no user", CREATE_TOKEN.replace("'User'", "'Group'"));
            round.request(CREATE_DELEGATION_TOKEN, CREATE_TOKEN)
                    .naming("hmac", "hmac")
                    .naming("token", "tokenId")
                    .observe("own");
            round.request(DESCRIBE_DELEGATION_TOKEN, "{owners: null}")
                    .onlyOwn("tokens")
                    .observe("all owners");
            round.observe(DESCRIBE_DELEGATION_TOKEN, "no owners", "{owners: []}");
            round.observe(
                    DESCRIBE_DELEGATION_TOKEN,
                    "by renewer",
                    "{owners: [{principalType: 'User', principalName: '$name'}]}");
            round.observe(RENEW_DELEGATION_TOKEN, "own", "{hmac: '$hmac', renewPeriodMs: 900000}");
            round.observe(EXPIRE_DELEGATION_TOKEN, "later", "{hmac: '$hmac', expiryTimePeriodMs: 600000}");
            round.observe(EXPIRE_DELEGATION_TOKEN, "now", "{hmac: '$hmac', expiryTimePeriodMs: -1}");
            round.observe(RENEW_DELEGATION_TOKEN, "removed", "{hmac: '$hmac'}");
            round.observe(EXPIRE_DELEGATION_TOKEN, "removed", "{hmac: '$hmac'}");
            round.request(DESCRIBE_DELEGATION_TOKEN, "{owners: null}")
                    .onlyOwn("tokens")
                    .observe("removed");
            round.request(
                            CREATE_DELEGATION_TOKEN,
                            Scene.with(CREATE_TOKEN, "ownerPrincipalType: 'User', ownerPrincipalName: 'bob'"))
                    .naming("hmac", "hmac")
                    .observe("for another");
            round.observe(RENEW_DELEGATION_TOKEN, "as requester", "{hmac: '$hmac', renewPeriodMs: -1}");
        });
    }

    private static void overSasl(Round round, Runnable talk) {
        try (var connection = new Connection(round.cluster().nodes().getFirst().peerPort())) {
            round.talkTo(connection);
            talk.run();
        }
    }

    private static Round.Request logIn(Round round, String password) {
        round.request(SASL_HANDSHAKE, PLAIN).version(1).send();
        String bytes = HexFormat.of().formatHex(Utils.utf8("\0" + Cluster.USER + "\0" + password));
        return round.request(SASL_AUTHENTICATE, "{authBytes: '" + bytes + "'}");
    }

    static void scram(Round round) {
        round.set("secret", "salt: '0102', saltedPassword: '" + "ab".repeat(32) + "'");
        String describe = "{users: [{name: '$name'}]}";
        String delete = "{deletions: [{name: '$name', mechanism: 1}]}";
        round.observe(
                ALTER_USER_SCRAM_CREDENTIALS,
                "new",
                "{upsertions: [{name: '$name', mechanism: 1, iterations: 4096, $secret}]}");
        round.observe(ALTER_USER_SCRAM_CREDENTIALS, "mistakes", """
                {upsertions: [{name: 'few', mechanism: 1, iterations: 1, $secret},
                  {name: 'many', mechanism: 1, iterations: 99999, $secret},
                  {name: 'mechanism', mechanism: 9, iterations: 4096, $secret},
                  {name: '', mechanism: 1, iterations: 4096, $secret},
                  {name: 'twice', mechanism: 1, iterations: 4096, $secret},
                  {name: 'twice', mechanism: 1, iterations: 4096, $secret}]}""");
        round.request(DESCRIBE_USER_SCRAM_CREDENTIALS, describe).observeErrors("served");
        round.request(DESCRIBE_USER_SCRAM_CREDENTIALS, describe).at(1).observe("one");
        round.request(DESCRIBE_USER_SCRAM_CREDENTIALS, "{users: [{name: '$name'}, {name: '$name'}]}")
                .at(1)
                .observe("twice");
        round.observe(ALTER_USER_SCRAM_CREDENTIALS, "delete", delete);
        round.observe(ALTER_USER_SCRAM_CREDENTIALS, "deleted", delete);
        round.request(DESCRIBE_USER_SCRAM_CREDENTIALS, describe).at(1).observe("deleted");
    }

    static void acls(Round round) {
        String acl = """
                {resourceType: 2, resourceName: '$name', resourcePatternType: 4, principal: 'User:bob', host: '*',
                 operation: 3, permissionType: 3}""";
        String filter = """
                {resourceTypeFilter: 2, resourceNameFilter: '$name-longer', patternTypeFilter: 2,
                 principalFilter: 'User:bob', hostFilter: null, operation: 1, permissionType: 1}""";
        round.observe(CREATE_ACLS, "prefixed", "{creations: [" + acl + "]}");
        round.observe(
                CREATE_ACLS,
                "mistakes",
                "{creations: %s}"
                        .formatted(Stream.of("resourceName: ''", "resourceType: 4", "principal: 'bob'")
                                .map(it -> Scene.with(acl, it))
                                .toList()));
        round.observe(DESCRIBE_ACLS, "matching", filter);
        round.observe(DESCRIBE_ACLS, "literal", Scene.with(filter, "patternTypeFilter: 3"));
        round.observe(DELETE_ACLS, "matching", "{filters: [" + filter + "]}");
        round.observe(DELETE_ACLS, "deleted", "{filters: [" + filter + "]}");
        round.observe(DESCRIBE_ACLS, "deleted", filter);
    }
}
