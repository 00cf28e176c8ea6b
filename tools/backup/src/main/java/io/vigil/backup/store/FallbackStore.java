package io.vigil.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps a job for Vigil 0.6.0 working, which ignored most of an AWS profile. That release's
 * settings are tried only if the profile's fail, since they may name a place that the user avoids.
 * The first choice that works holds for the life of the process.
 */
final class FallbackStore implements Store {
  /** Every archive that can be restored has objects here. */
  private static final String SNAPSHOTS = "snapshot/";

  interface Opener {
    S3Store open(Variables variables) throws IOException;
  }

  private final S3Store former;
  private final String formerPlace;
  private final Consumer<String> log;
  private boolean isSamePlace;

  /** Null if the profile's settings are {@link #invalid}. */
  private S3Store present;

  private IOException invalid;
  private S3Store chosen;

  private FallbackStore(S3Store former, String formerPlace, Consumer<String> log) {
    this.former = former;
    this.formerPlace = formerPlace;
    this.log = log;
  }

  /** Contacts nothing. Returns a plain store unless the two releases' settings differ. */
  static Store open(AwsProfile profile, Opener opener, Consumer<String> log) throws IOException {
    Variables old = profile.former().orElse(null);
    if (old == null) {
      return opener.open(profile.resolve());
    }
    FallbackStore store = new FallbackStore(opener.open(old), AwsProfile.place(old), log);
    try {
      Variables resolved = profile.resolve();
      if (AwsProfile.effect(resolved).equals(AwsProfile.effect(old))) {
        return store.former;
      }
      store.isSamePlace = AwsProfile.place(resolved).equals(store.formerPlace);
      store.present = opener.open(resolved);
    } catch (IOException e) {
      store.invalid = e;
    }
    return store;
  }

  private synchronized Store chosen() throws IOException {
    if (chosen == null) {
      chosen = present == null ? fallBack(invalid) : choose();
    }
    return chosen;
  }

  private S3Store choose() throws IOException {
    try {
      present.hasAny(SNAPSHOTS);
      return present;
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      return fallBack(e);
    }
  }

  /** Never begins a new archive at a place other than the profile's. */
  private S3Store fallBack(IOException failure) throws IOException {
    try {
      if (former.hasAny(SNAPSHOTS) || isSamePlace) {
        log.accept(
            "Warning: the settings of the AWS profile do not work (%s). Using the archive at %s with the settings of Vigil 0.6.0."
                .formatted(failure.getMessage(), formerPlace));
        return former;
      }
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
    throw failure;
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    chosen().put(name, content);
  }

  @Override
  public boolean putIfAbsent(String name, byte[] content) throws IOException {
    return chosen().putIfAbsent(name, content);
  }

  @Override
  public InputStream get(String name) throws IOException {
    return chosen().get(name);
  }

  @Override
  public List<Entry> list(String prefix) throws IOException {
    return chosen().list(prefix);
  }

  @Override
  public void scan(String prefix, Consumer<Entry> sink) throws IOException {
    chosen().scan(prefix, sink);
  }

  @Override
  public void delete(String name) throws IOException {
    chosen().delete(name);
  }

  @Override
  public void close() {
    former.close();
    if (present != null) {
      present.close();
    }
  }

  @Override
  public String toString() {
    return former.toString();
  }
}
