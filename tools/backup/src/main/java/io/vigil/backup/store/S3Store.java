package io.vigil.backup.store;

import io.vigil.admin.client.Pause;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.profiles.ProfileFileLocation;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/** Objects under a prefix of an S3-compatible bucket. Each is transferred in one request. */
final class S3Store implements Store {
  private static final Pattern DESTINATION = Pattern.compile("s3://([\\w.-]+)(?:/(.*?))?/*");
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(30);

  /** No archive has a larger object, and a download is held in memory. */
  private static final int MAX_OBJECT_BYTES = 32 << 20;

  private static final long FIRST_RETRY_MS = 100;

  /** How providers reject a header that they do not know. */
  private static final Set<String> UNSUPPORTED =
      Set.of("NotImplemented", "InvalidArgument", "InvalidRequest");

  /** Errors with a status of 4xx that another attempt may not get. */
  private static final Set<String> PASSING =
      Set.of(
          "RequestTimeout",
          "BadDigest",
          "InvalidDigest",
          "IncompleteBody",
          "XAmzContentSHA256Mismatch",
          "ConditionalRequestConflict",
          "OperationAborted");

  private final DefaultCredentialsProvider credentials;
  private final S3Client client;

  /** Makes one attempt, since the SDK would repeat an upload that has arrived. */
  private final S3Client uploader;

  private final String bucket;

  /** Empty, or ends with '/'. */
  private final String folder;

  /** False once the provider has turned out to reject If-None-Match. */
  private volatile boolean conditional = true;

  static Store open(String destination, Consumer<String> log) throws IOException {
    return new S3Store(destination, ATTEMPT_TIMEOUT, log);
  }

  S3Store(String destination, Duration attemptTimeout, Consumer<String> log) throws IOException {
    Matcher parts = DESTINATION.matcher(destination);
    if (!parts.matches()) {
      throw new IOException("an S3 destination has the form s3://BUCKET[/PREFIX]");
    }
    bucket = parts.group(1);
    folder = parts.group(2) == null || parts.group(2).isEmpty() ? "" : parts.group(2) + "/";
    S3Settings settings = new S3Settings(attemptTimeout, log);
    credentials = settings.credentials();
    client = settings.s3(S3Settings.ATTEMPTS);
    uploader = settings.s3(1);
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    if (!create(name, content)) {
      throw new IOException("cannot write " + this + "/" + name + ": the name is taken");
    }
  }

  @Override
  public boolean putIfAbsent(String name, byte[] content) throws IOException {
    // Reading first protects the object where the provider ignores If-None-Match.
    byte[] stored = downloadOrNull(name);
    return stored == null ? create(name, content) : Arrays.equals(stored, content);
  }

  /** Returns whether the object now has this content. */
  private boolean create(String name, byte[] content) throws IOException {
    boolean condition = conditional;
    for (int attempt = 1; ; attempt++) {
      try {
        upload(name, content, condition ? "*" : null);
        if (!condition) {
          conditional = false;
        }
        return true;
      } catch (IOException e) {
        // A taken name may show as 412, 409, 403 or a closed connection; a lost reply looks alike.
        byte[] stored = downloadAfter(e, name);
        if (stored != null) {
          return Arrays.equals(stored, content);
        }
        if (condition && isUnsupported(e.getCause())) {
          condition = false;
        } else if (attempt >= S3Settings.ATTEMPTS || e instanceof RefusedException) {
          throw e;
        } else {
          Pause.forMs(FIRST_RETRY_MS << (attempt - 1));
        }
      }
    }
  }

  private byte[] downloadAfter(IOException uploadFailure, String name) throws IOException {
    try {
      return downloadOrNull(name);
    } catch (IOException e) {
      uploadFailure.addSuppressed(e);
      throw uploadFailure;
    }
  }

  private static boolean isUnsupported(Throwable failure) {
    return failure instanceof S3Exception error
        && (error.statusCode() == 501 || UNSUPPORTED.contains(code(error)));
  }

  private static boolean isRefusal(Throwable failure) {
    return failure instanceof S3Exception error
        && error.statusCode() / 100 == 4
        && error.statusCode() != 408
        && !error.isThrottlingException()
        && !PASSING.contains(code(error));
  }

  private static String code(S3Exception error) {
    return error.awsErrorDetails() == null
        ? ""
        : String.valueOf(error.awsErrorDetails().errorCode());
  }

  private void upload(String name, byte[] content, String ifNoneMatch) throws IOException {
    String key = key(name);
    call(
        "write",
        name,
        signed ->
            uploader.putObject(
                request ->
                    request
                        .overrideConfiguration(signed)
                        .bucket(bucket)
                        .key(key)
                        .ifNoneMatch(ifNoneMatch)
                        .contentMD5(Md5Utils.md5AsBase64(content)),
                RequestBody.fromBytes(content)));
  }

  @Override
  public InputStream get(String name) throws IOException {
    byte[] content = downloadOrNull(name);
    if (content == null) {
      throw new NoSuchObjectException(this, name);
    }
    return new ByteArrayInputStream(content);
  }

  /** Downloads the whole object, so that the time limit and the retries cover its body. */
  private byte[] downloadOrNull(String name) throws IOException {
    String key = key(name);
    return call(
        "read",
        name,
        signed -> {
          try {
            return client.getObject(
                request -> request.overrideConfiguration(signed).bucket(bucket).key(key),
                S3Store::readBody);
          } catch (NoSuchKeyException e) {
            return null;
          }
        });
  }

  private static byte[] readBody(GetObjectResponse response, InputStream body) {
    byte[] content;
    try {
      content = body.readNBytes(MAX_OBJECT_BYTES + 1);
    } catch (IOException e) {
      throw RetryableException.create("the download broke off", e);
    }
    if (content.length > MAX_OBJECT_BYTES) {
      throw NonRetryableException.create("it is too large to be part of an archive");
    }
    if (response.contentLength() != null && response.contentLength() != content.length) {
      throw RetryableException.create("the download broke off");
    }
    return content;
  }

  @Override
  public List<Entry> list(String prefix) throws IOException {
    List<Entry> entries = new ArrayList<>();
    scan(prefix, entries::add);
    entries.sort(Comparator.comparing(Entry::name));
    return entries;
  }

  @Override
  public void scan(String prefix, Consumer<Entry> sink) throws IOException {
    String start = folder + ObjectNames.checkPrefix(prefix);
    ListObjectsV2Response page = null;
    do {
      page = listPage(prefix, page == null ? null : page.nextContinuationToken());
      for (S3Object object : page.contents()) {
        String name = object.key().startsWith(start) ? object.key().substring(folder.length()) : "";
        if (ObjectNames.isValid(name)) {
          sink.accept(new Entry(name, object.size()));
        }
      }
    } while (page.isTruncated());
  }

  /** {@code token} is null for the first page. */
  private ListObjectsV2Response listPage(String prefix, String token) throws IOException {
    ListObjectsV2Response page =
        call(
            "list",
            prefix,
            signed ->
                client.listObjectsV2(
                    request ->
                        request
                            .overrideConfiguration(signed)
                            .bucket(bucket)
                            .prefix(folder + prefix)
                            .continuationToken(token)));
    // A short listing would look like lost data, and a repeated token would never end.
    String next = page.nextContinuationToken();
    if (page.isTruncated() == null
        || (page.isTruncated() && (next == null || next.equals(token)))) {
      throw new IOException("cannot list " + this + "/" + prefix + ": the listing is incomplete");
    }
    return page;
  }

  @Override
  public void delete(String name) throws IOException {
    String key = key(name);
    call(
        "delete",
        name,
        signed -> {
          try {
            return client.deleteObject(
                request -> request.overrideConfiguration(signed).bucket(bucket).key(key));
          } catch (NoSuchKeyException e) {
            return null; // Amazon replies with success instead.
          }
        });
  }

  private String key(String name) {
    return folder + ObjectNames.check(name);
  }

  /**
   * Makes a request with the current credentials. It runs on a virtual thread, because only there
   * does the interrupt of the SDK's timeout end a blocked TLS write.
   */
  private <T> T call(
      String action, String name, Function<AwsRequestOverrideConfiguration, T> request)
      throws IOException {
    AwsRequestOverrideConfiguration signed =
        AwsRequestOverrideConfiguration.builder()
            .credentialsProvider(StaticCredentialsProvider.create(currentCredentials()))
            .build();
    FutureTask<T> task = new FutureTask<>(() -> request.apply(signed));
    Thread.startVirtualThread(task);
    String failure = "cannot " + action + " " + this + "/" + name + ": ";
    try {
      return task.get();
    } catch (ExecutionException e) {
      String message = failure + reason(e.getCause());
      throw isRefusal(e.getCause())
          ? new RefusedException(message, e.getCause())
          : new IOException(message, e.getCause());
    } catch (InterruptedException e) {
      task.cancel(true);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(failure + "interrupted");
    }
  }

  private AwsCredentials currentCredentials() throws IOException {
    try {
      return credentials.resolveCredentials();
    } catch (RuntimeException e) { // A malformed profile, for one, is no SdkException.
      throw new IOException(
          "no S3 credentials. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, put keys into "
              + ProfileFileLocation.credentialsFilePath()
              + ", or for an EC2 instance's role set AWS_EC2_METADATA_DISABLED=false. The SDK says:"
              + " "
              // Its message lists the providers twice.
              + reason(e).replaceFirst("(?s)^Unable to load credentials from any .*?\\) : ", ""),
          e);
    }
  }

  private static String reason(Throwable failure) {
    if (failure instanceof AwsServiceException refusal && refusal.awsErrorDetails() != null) {
      AwsErrorDetails details = refusal.awsErrorDetails();
      return "HTTP "
          + refusal.statusCode()
          + (details.errorCode() == null ? "" : " " + details.errorCode())
          + (details.errorMessage() == null ? "" : ": " + details.errorMessage());
    }
    return failure.getMessage() == null ? failure.toString() : failure.getMessage();
  }

  @Override
  public void close() {
    client.close();
    uploader.close();
    credentials.close();
  }

  @Override
  public String toString() {
    return "s3://" + bucket + (folder.isEmpty() ? "" : "/" + folder.replaceFirst("/$", ""));
  }
}
