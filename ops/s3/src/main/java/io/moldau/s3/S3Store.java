package io.moldau.s3;

import io.moldau.log.store.ObjectContent;
import io.moldau.log.store.ObjectKeys;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.log.store.StoreSettings;
import io.moldau.log.store.StoreUrl;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Object;

/// A store in an S3 bucket, under a prefix. Thread-safe.
public final class S3Store implements ObjectStore {

    /// S3 takes up to 10,000 parts, of which all but the last have at least 5 MiB.
    static final int PART_BYTES = 8 * 1024 * 1024;

    private static final int MAX_PARTS = 10_000;

    private final StoreSettings settings;
    private final String bucket;
    private final String root;
    private final S3Errors errors;
    private final BoundedHttpClient http;
    private final S3Client s3;
    private final PartUploads uploads;

    private S3Store(StoreSettings settings, StoreUrl.Bucket url) throws StoreException {
        this.settings = settings;
        this.bucket = url.bucket();
        this.root = url.prefix();
        this.errors = new S3Errors(settings);
        this.http = new BoundedHttpClient(settings.timeoutMs());
        this.s3 = S3Clients.build(settings, http);
        this.uploads = new PartUploads(
                settings.timeoutMs(),
                System::nanoTime,
                task -> Thread.ofPlatform().name("s3-upload").daemon().start(task));
    }

    /// Sends no request. A node calls this by name.
    public static ObjectStore open(StoreSettings settings) throws StoreException {
        try {
            return new S3Store(settings, (StoreUrl.Bucket) StoreUrl.parse(settings.url()));
        } catch (RuntimeException e) {
            throw new StoreException(Kind.MISCONFIGURED, "The settings of " + settings.url() + " are invalid: " + e, e);
        }
    }

    static long partBytes(long size) {
        return Math.max(PART_BYTES, Math.ceilDiv(size, MAX_PARTS));
    }

    @Override
    public void put(String key, ObjectContent content) throws StoreException {
        String name = nameOf(key);
        if (content.size() > PART_BYTES) {
            putInParts(key, name, content);
            return;
        }
        var all = new ContentRange(key, content, 0, content.size());
        String md5 = all.md5();
        send(
                "write",
                key,
                () -> s3.putObject(put -> put.bucket(bucket).key(name).contentMD5(md5), all.body()));
    }

    private void putInParts(String key, String name, ObjectContent content) throws StoreException {
        String upload = send(
                        "write",
                        key,
                        () -> s3.createMultipartUpload(
                                create -> create.bucket(bucket).key(name)))
                .uploadId();
        try {
            var parts = new ConcurrentSkipListMap<Integer, CompletedPart>();
            long partBytes = partBytes(content.size());
            uploads.send(content.size(), partBytes, content.maxReaders(), index -> {
                long start = index * partBytes;
                var range = new ContentRange(key, content, start, Math.min(partBytes, content.size() - start));
                parts.put(index, putPart(name, upload, index + 1, range));
            });
            send(
                    "write",
                    key,
                    () -> s3.completeMultipartUpload(complete -> complete.bucket(bucket)
                            .key(name)
                            .uploadId(upload)
                            .multipartUpload(all -> all.parts(parts.values()))));
        } catch (StoreException failure) {
            try {
                abort(key, upload);
            } catch (StoreException left) {
                failure.addSuppressed(left);
            }
            throw failure;
        }
    }

    private CompletedPart putPart(String name, String upload, int number, ContentRange range) throws StoreException {
        String md5 = range.md5();
        String tag = send(
                        "write",
                        range.key(),
                        () -> s3.uploadPart(
                                part -> part.bucket(bucket)
                                        .key(name)
                                        .uploadId(upload)
                                        .partNumber(number)
                                        .contentMD5(md5),
                                range.body()))
                .eTag();
        return CompletedPart.builder().partNumber(number).eTag(tag).build();
    }

    @Override
    public void get(String key, long position, ByteBuffer target) throws StoreException {
        String name = nameOf(key);
        int length = target.remaining();
        if (length == 0) {
            return;
        }
        String range = position + "-" + (position + length - 1);
        String received = send(
                "read",
                key,
                () -> s3.getObject(get -> get.bucket(bucket).key(name).range("bytes=" + range), (response, body) -> {
                    String has = Objects.toString(response.contentRange(), "");
                    if (has.startsWith("bytes " + range + "/")) {
                        Downloads.fill(body, target);
                    } else {
                        body.abort();
                    }
                    return has;
                }));
        if (received.isEmpty()) {
            throw new StoreException(
                    Kind.MISCONFIGURED,
                    "The server of " + location() + " returned no range of '" + key + "'. Either the object is empty,"
                            + " or a proxy drops the Range header.");
        } else if (!received.startsWith("bytes " + range + "/")) {
            throw StoreException.tooShort(this, key, position + length);
        }
        target.position(target.limit());
    }

    private record Whole(long size, ByteBuffer bytes) {}

    @Override
    public byte[] get(String key, int maxBytes) throws StoreException {
        String name = nameOf(key);
        Whole whole = send(
                "read",
                key,
                () -> s3.getObject(get -> get.bucket(bucket).key(name), (response, body) -> {
                    long size = Objects.requireNonNull(response.contentLength(), "the response has no Content-Length");
                    ByteBuffer bytes = ByteBuffer.allocate(size > maxBytes ? 0 : (int) size);
                    if (size > maxBytes) {
                        body.abort();
                    } else {
                        Downloads.fill(body, bytes);
                    }
                    return new Whole(size, bytes);
                }));
        if (whole.size() > maxBytes) {
            throw StoreException.tooLarge(this, key, whole.size(), maxBytes);
        }
        return whole.bytes().array();
    }

    @Override
    public List<Entry> list(String prefix, String after, int limit) throws StoreException {
        var request = ListObjectsV2Request.builder()
                .bucket(bucket)
                .prefix(root + ObjectKeys.checkPrefix(prefix))
                .startAfter(after.isEmpty() ? null : root + after);
        var entries = new ArrayList<Entry>();
        String token = null;
        // A page may be short, or empty, although more keys follow.
        while (entries.size() < limit) {
            request.continuationToken(token).maxKeys(limit - entries.size());
            var page = send("list", prefix, () -> s3.listObjectsV2(request.build()));
            for (S3Object object : page.contents()) {
                String key = keyOf(object.key(), prefix);
                // Consoles add entries for folders.
                if (ObjectKeys.isValid(key) && entries.size() < limit) {
                    if (object.size() == null || object.lastModified() == null) {
                        throw malformedListing(prefix);
                    }
                    entries.add(
                            new Entry(key, object.size(), object.lastModified().toEpochMilli()));
                }
            }
            if (!Boolean.TRUE.equals(page.isTruncated())) {
                break;
            }
            if (page.nextContinuationToken() == null
                    || page.nextContinuationToken().equals(token)) {
                throw stuckListing(prefix);
            }
            token = page.nextContinuationToken();
        }
        return entries;
    }

    /// Empty for an entry outside the prefix, which no caller may take for its own.
    private String keyOf(String name, String prefix) throws StoreException {
        if (name == null) {
            throw malformedListing(prefix);
        }
        return name.startsWith(root + prefix) ? name.substring(root.length()) : "";
    }

    private StoreException malformedListing(String prefix) {
        return new StoreException(
                Kind.UNAVAILABLE,
                "The listing of '" + prefix + "' in " + location() + " has an entry without a key, size or date."
                        + " Check the server and its proxies.");
    }

    private StoreException stuckListing(String prefix) {
        return new StoreException(
                Kind.UNAVAILABLE,
                "The listing of '" + prefix + "' in " + location() + " is incomplete and names no next page.");
    }

    @Override
    public void delete(List<String> keys) throws StoreException {
        for (int from = 0; from < keys.size(); from += MAX_KEYS) {
            var objects = new ArrayList<ObjectIdentifier>();
            for (String key : keys.subList(from, Math.min(keys.size(), from + MAX_KEYS))) {
                objects.add(ObjectIdentifier.builder().key(nameOf(key)).build());
            }
            var response = send(
                    "delete",
                    keys.get(from),
                    () -> s3.deleteObjects(delete -> delete.bucket(bucket)
                            .delete(all -> all.objects(objects).quiet(true))));
            // The status is 200 even if keys fail.
            for (S3Error error : response.errors()) {
                if (!"NoSuchKey".equals(error.code())) {
                    throw errors.of(
                            "delete an object",
                            200,
                            Objects.toString(error.code(), ""),
                            error.key() + ": " + error.message());
                }
            }
        }
    }

    @Override
    public int abortUploads(String prefix, Predicate<String> keys) throws StoreException {
        String names = root + ObjectKeys.checkPrefix(prefix);
        var request = ListMultipartUploadsRequest.builder()
                .bucket(bucket)
                .prefix(names)
                .build();
        int aborted = 0;
        while (true) {
            var current = request;
            var page = send("list uploads under", prefix, () -> s3.listMultipartUploads(current));
            for (MultipartUpload upload : page.uploads()) {
                String key = keyOf(upload.key(), prefix);
                if (ObjectKeys.isValid(key) && keys.test(key)) {
                    abort(key, upload.uploadId());
                    aborted++;
                }
            }
            if (!Boolean.TRUE.equals(page.isTruncated())) {
                return aborted;
            }
            request = current.toBuilder()
                    .keyMarker(page.nextKeyMarker())
                    .uploadIdMarker(page.nextUploadIdMarker())
                    .build();
            if (request.equals(current)) {
                throw stuckListing(prefix);
            }
        }
    }

    private void abort(String key, String upload) throws StoreException {
        send("abort the upload of", key, () -> {
            try {
                s3.abortMultipartUpload(
                        abort -> abort.bucket(bucket).key(root + key).uploadId(upload));
                return true;
            } catch (NoSuchUploadException _) {
                // It was completed or aborted meanwhile.
                return false;
            }
        });
    }

    private <T> T send(String verb, String key, Supplier<T> request) throws StoreException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // The SDK's credential providers look for their parts there.
        thread.setContextClassLoader(S3Store.class.getClassLoader());
        try {
            return request.get();
        } catch (RuntimeException e) {
            StoreException failure = errors.of(verb + " '" + key + "'", e);
            if (failure.kind() == Kind.THROTTLED) {
                // Also for a read: concurrent parts may have used up the server's limit.
                uploads.staySequential();
            }
            throw failure;
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private String nameOf(String key) throws StoreException {
        return root + ObjectKeys.check(key);
    }

    @Override
    public String location() {
        return settings.url();
    }

    @Override
    public void close() {
        s3.close();
        http.close();
    }
}
