package io.moldau.metadata.image;

import io.moldau.metadata.record.DelegationTokenRecord;
import java.util.List;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;

/// The delegation tokens that have not been removed (KIP-48), by their ids.
public record DelegationTokensImage(HashPMap<String, Token> tokens) {

    public static final DelegationTokensImage EMPTY = new DelegationTokensImage(HashTreePMap.empty());

    /// Principals are in Kafka's form, `User:alice`; times in milliseconds since 1970.
    ///
    /// @param owner whom the token speaks for
    /// @param renewers who may renew it beside the owner
    public record Token(
            String id,
            String owner,
            String requester,
            List<String> renewers,
            long issueTimestampMs,
            long maxTimestampMs,
            long expirationTimestampMs) {

        public Token {
            renewers = List.copyOf(renewers);
        }

        public DelegationTokenRecord toRecord() {
            return DelegationTokenRecord.newBuilder()
                    .setTokenId(id)
                    .setOwner(owner)
                    .setRequester(requester)
                    .addAllRenewers(renewers)
                    .setIssueTimestampMs(issueTimestampMs)
                    .setMaxTimestampMs(maxTimestampMs)
                    .setExpirationTimestampMs(expirationTimestampMs)
                    .build();
        }
    }

    DelegationTokensImage with(DelegationTokenRecord record) {
        return new DelegationTokensImage(tokens.plus(
                record.getTokenId(),
                new Token(
                        record.getTokenId(),
                        record.getOwner(),
                        record.getRequester(),
                        record.getRenewersList(),
                        record.getIssueTimestampMs(),
                        record.getMaxTimestampMs(),
                        record.getExpirationTimestampMs())));
    }

    DelegationTokensImage without(String id) {
        return new DelegationTokensImage(tokens.minus(id));
    }
}
