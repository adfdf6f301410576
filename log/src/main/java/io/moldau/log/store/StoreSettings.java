package io.moldau.log.store;

/// Where a store is and how to reach it. All but the URL is for S3 only, and empty if unset.
///
/// @param url `file:DIRECTORY` or `s3://BUCKET/PREFIX`
/// @param credentials `static` for the two keys, or `default` for the AWS SDK's provider chain
/// @param timeoutMs the limit of one attempt of a request
public record StoreSettings(
        String url,
        String endpoint,
        String region,
        boolean pathStyle,
        String credentials,
        String accessKeyId,
        String secretAccessKey,
        int timeoutMs) {

    /// Without the keys.
    @Override
    public String toString() {
        return url;
    }
}
