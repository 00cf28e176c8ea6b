package io.vigil.backup.store;

import io.vigil.admin.client.Pause;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.sync.RequestBody;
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

  /** {@code uploader} makes one attempt, since the SDK would repeat an upload that has arrived. */
  private record Clients(S3Route route, S3Client client, S3Client uploader) {}

  private final S3Credentials credentials;
  private final List<Clients> candidates = new ArrayList<>();

  /** Null until one of several candidates has worked. */
  private volatile Clients chosen;

  private final String bucket;

  /** Empty, or ends with '/'. */
  private final String folder;

  /** False once the provider has turned out to reject If-None-Match. */
  private volatile boolean conditional = true;

  static Store open(String destination, Map<String, String> environment, Consumer<String> log)
      throws IOException {
    return new S3Store(destination, new Variables(environment), ATTEMPT_TIMEOUT, log);
  }

  S3Store(String destination, Variables variables, Duration attemptTimeout, Consumer<String> log)
      throws IOException {
    Matcher parts = DESTINATION.matcher(destination);
    if (!parts.matches()) {
      throw new IOException("an S3 destination has the form s3://BUCKET[/PREFIX]");
    }
    bucket = parts.group(1);
    folder = parts.group(2) == null || parts.group(2).isEmpty() ? "" : parts.group(2) + "/";
    AwsProfile profile = new AwsProfile(variables, log);
    List<S3Settings> all = new ArrayList<>();
    for (Variables each : profile.candidates()) {
      S3Settings settings = new S3Settings(each, attemptTimeout, log);
      all.add(settings);
      for (S3Route route : settings.routes(bucket)) {
        candidates.add(
            new Clients(route, settings.s3(route, S3Settings.ATTEMPTS), settings.s3(route, 1)));
      }
    }
    credentials = new S3Credentials(variables, all.getFirst(), profile, log);
    chosen = candidates.size() == 1 ? candidates.getFirst() : null;
  }

  /**
   * Chooses the first route that can list the bucket. Only a listing proves a route: a store that
   * reads the URL the other way would take an object's request for another key or bucket.
   */
  private Clients clients() throws IOException {
    if (chosen != null) {
      return chosen;
    }
    List<IOException> failures = new ArrayList<>();
    for (Clients candidate : candidates) {
      try {
        listPage(candidate.client, "", null, 1);
        chosen = candidate;
        return candidate;
      } catch (IOException e) {
        if (e instanceof InterruptedIOException || (failures.isEmpty() && isOutage(e))) {
          throw e;
        }
        failures.add(e);
      }
    }
    IOException first = failures.getFirst();
    if (!candidates.getFirst().route.pathStyle() || candidates.get(1).route.pathStyle()) {
      throw first;
    }
    String message =
        first.getMessage() + "; with the bucket in the host name, " + failures.get(1).getMessage();
    throw first instanceof RefusedException
        ? new RefusedException(message, first.getCause())
        : new IOException(message, first.getCause());
  }

  /** Says nothing about the route. An unknown host does: a provider may name only its buckets. */
  private static boolean isOutage(IOException failure) {
    if (failure.getCause() instanceof S3Exception error) {
      return error.statusCode() / 100 != 3 && !isRefusal(error) && !isUnsupported(error);
    }
    for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof SocketException
          || cause instanceof SocketTimeoutException
          || cause instanceof ApiCallTimeoutException) {
        return true;
      }
    }
    return false;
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
    S3Client uploader = clients().uploader;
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
    S3Client client = clients().client;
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
    S3Client client = clients().client;
    ListObjectsV2Response page = null;
    do {
      page = listPage(client, prefix, page == null ? null : page.nextContinuationToken(), null);
      for (S3Object object : page.contents()) {
        String name = object.key().startsWith(start) ? object.key().substring(folder.length()) : "";
        if (ObjectNames.isValid(name)) {
          sink.accept(new Entry(name, object.size()));
        }
      }
    } while (page.isTruncated());
  }

  /** {@code token} and {@code maxKeys} may be null. */
  private ListObjectsV2Response listPage(
      S3Client client, String prefix, String token, Integer maxKeys) throws IOException {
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
                            .maxKeys(maxKeys)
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
    S3Client client = clients().client;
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
            .credentialsProvider(StaticCredentialsProvider.create(credentials.current()))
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

  static String reason(Throwable failure) {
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
    for (Clients each : candidates) {
      each.client.close();
      each.uploader.close();
    }
    credentials.close();
  }

  @Override
  public String toString() {
    return "s3://" + bucket + (folder.isEmpty() ? "" : "/" + folder.replaceFirst("/$", ""));
  }
}
