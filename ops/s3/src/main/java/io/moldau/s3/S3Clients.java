package io.moldau.s3;

import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.log.store.StoreSettings;
import java.net.URI;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/// Builds the SDK's client from a store's settings.
final class S3Clients {

    /// The SDK backs off between them, and longer after SlowDown.
    static final int ATTEMPTS = 3;

    private S3Clients() {}

    static S3Client build(StoreSettings settings, SdkHttpClient http) throws StoreException {
        S3ClientBuilder builder = S3Client.builder()
                .httpClient(http)
                .region(Region.of(settings.region()))
                .credentialsProvider(credentials(settings))
                // The mode AUTO, which the environment could choose, calls the instance metadata service.
                .defaultsMode(DefaultsMode.STANDARD)
                // Servers other than Amazon's reject the SDK's newer checksums. Uploads carry Content-MD5 instead.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create())
                .serviceConfiguration(
                        s3 -> s3.chunkedEncodingEnabled(false).pathStyleAccessEnabled(settings.pathStyle()))
                .overrideConfiguration(client -> client.defaultProfileFile(
                                ProfileFile.aggregator().build())
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(ATTEMPTS)
                                .retryOnException(S3Errors::isRequestTimeout)
                                .build()));
        if (!settings.endpoint().isEmpty()) {
            builder.endpointOverride(URI.create(settings.endpoint()));
        }
        return builder.build();
    }

    private static AwsCredentialsProvider credentials(StoreSettings settings) throws StoreException {
        if (settings.credentials().equals("default")) {
            return DefaultCredentialsProvider.builder().build();
        }
        if (settings.accessKeyId().isBlank() || settings.secretAccessKey().isBlank()) {
            throw new StoreException(
                    Kind.MISCONFIGURED,
                    settings.url() + " has no credentials. Set its access.key.id and secret.access.key, or"
                            + " credentials=default for a role or the AWS environment variables.");
        }
        // A Kubernetes secret that was made with echo ends with a line break.
        return StaticCredentialsProvider.create(AwsBasicCredentials.create(
                settings.accessKeyId().strip(), settings.secretAccessKey().strip()));
    }
}
