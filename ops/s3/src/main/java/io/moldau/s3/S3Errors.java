package io.moldau.s3;

import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.log.store.StoreSettings;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/// Turns the SDK's failures into messages with a cause and a remedy. They keep no cause, because a server may echo a
/// key in its text.
record S3Errors(StoreSettings settings) {

    private static final int MAX_SERVER_TEXT = 300;
    private static final int REQUEST_TIMEOUT = 408;

    private record Verdict(Kind kind, String remedy) {}

    /// @param action such as "read 'key'"
    StoreException of(String action, RuntimeException failure) {
        if (failure instanceof AwsServiceException response) {
            AwsErrorDetails details = response.awsErrorDetails();
            return of(
                    action,
                    response.statusCode(),
                    details == null ? "" : Objects.toString(details.errorCode(), ""),
                    details == null ? "" : Objects.toString(details.errorMessage(), ""));
        }
        Throwable root = failure;
        String remedy = "Check the endpoint, the network and the server.";
        for (Throwable at = failure; at != null; at = at.getCause()) {
            root = at;
            if (at instanceof StoreException own) {
                return own;
            } else if (at instanceof UnknownHostException) {
                remedy = "Check the endpoint and the region; a server without a DNS name for each bucket needs"
                        + " path.style=true.";
            } else if (at instanceof SSLException) {
                remedy = "Check http:// or https://, and that the JVM trusts the server's certificate.";
            }
        }
        String cause = root.getClass().getSimpleName() + ": " + root.getMessage();
        return exception(action, cause, new Verdict(Kind.UNAVAILABLE, remedy));
    }

    StoreException of(String action, int status, String code, String text) {
        return exception(action, ("HTTP " + status + " " + code + " " + text).strip(), judge(status, code));
    }

    private static Verdict judge(int status, String code) {
        return switch (code) {
            // Only this code proves that the object is absent. A proxy or a wrong path also returns 404.
            case "NoSuchKey" -> new Verdict(Kind.NOT_FOUND, "The object is missing.");
            case "NoSuchBucket" -> new Verdict(Kind.MISCONFIGURED, "Create the bucket, or correct the URL.");
            case "NoSuchUpload" -> new Verdict(Kind.UNAVAILABLE, "The upload was aborted.");
            case "InvalidRange" -> new Verdict(Kind.CORRUPT, "The object is shorter than expected.");
            case "InvalidObjectState" ->
                new Verdict(Kind.MISCONFIGURED, "The object is archived: restore it, and change the lifecycle rule.");
            case "PermanentRedirect", "AuthorizationHeaderMalformed", "IllegalLocationConstraintException" ->
                new Verdict(Kind.MISCONFIGURED, "Set the bucket's region.");
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
                new Verdict(Kind.DENIED, "Check the credentials.");
            case "RequestTimeTooSkewed" -> new Verdict(Kind.DENIED, "Correct this machine's clock.");
            case "AccessDenied" -> judge(403);
            case "RequestTimeout",
                    "BadDigest",
                    "IncompleteBody",
                    "OperationAborted",
                    "InternalError",
                    "PriorRequestNotComplete" -> judge(500);
            default -> judge(isThrottling(code) ? 429 : status);
        };
    }

    /// By the SDK's own list of codes. S3 passes on those of KMS with status 400.
    private static boolean isThrottling(String code) {
        var details = AwsErrorDetails.builder().errorCode(code).build();
        return AwsServiceException.builder().awsErrorDetails(details).build().isThrottlingException();
    }

    /// The SDK retries S3's own 400 RequestTimeout, but not the 408 of a proxy or another server.
    static boolean isRequestTimeout(Throwable failure) {
        return failure instanceof AwsServiceException response && response.statusCode() == REQUEST_TIMEOUT;
    }

    private static Verdict judge(int status) {
        if (status == 401 || status == 403) {
            return new Verdict(
                    Kind.DENIED,
                    "The credentials need s3:GetObject, PutObject, DeleteObject, AbortMultipartUpload, ListBucket and"
                            + " ListBucketMultipartUploads.");
        } else if (status == 429) {
            return new Verdict(Kind.THROTTLED, "The server limits the request rate.");
        } else if (status == 416) {
            return judge(status, "InvalidRange");
        } else if (status >= 300 && status < 500 && status != REQUEST_TIMEOUT) {
            return new Verdict(Kind.MISCONFIGURED, "Check the endpoint, the bucket, the region and path.style.");
        }
        return new Verdict(Kind.UNAVAILABLE, "Check the server.");
    }

    private StoreException exception(String action, String cause, Verdict verdict) {
        String shown = cause;
        for (String secret : List.of(settings.secretAccessKey(), settings.accessKeyId())) {
            if (!secret.isBlank()) {
                shown = shown.replace(secret.strip(), "(hidden)");
            }
        }
        shown = shown.substring(0, Math.min(shown.length(), MAX_SERVER_TEXT)).replaceAll("\\p{Cc}", " ");
        String server = settings.endpoint().isEmpty() ? "" : " at " + settings.endpoint();
        return new StoreException(
                verdict.kind(),
                "Cannot " + action + " in " + settings.url() + server + " (" + shown + "). " + verdict.remedy());
    }
}
