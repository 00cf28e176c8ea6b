package io.vigil.core.type.probabilistic;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.ByteString;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.WorkLimit;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeySpec;
import io.vigil.core.spec.Routing;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Commands that change a t-digest. */
final class TDigestCommands {
  static final CommandError NO_KEY = new CommandError("ERR T-Digest: key does not exist");

  private static final AclCategory TDIGEST = AclCategory.TDIGEST;
  private static final CommandError WRONG_KEYWORD = new CommandError("ERR T-Digest: wrong keyword");
  private static final CommandError OVERFLOW = new CommandError("ERR T-Digest: overflow detected");
  private static final int DEFAULT_COMPRESSION = 100;
  private static final int FIRST_SOURCE = 3;

  /** The heap that a centroid may take while it is copied, sorted and merged. */
  private static final int WORKING_BYTES = 4 * TDigest.CENTROID_BYTES;

  /** The {@link WorkLimit} steps of loading, sorting and merging a centroid. */
  private static final int CENTROID_STEPS = 8;

  private TDigestCommands() {}

  static List<CommandSpec> all() {
    return List.of(CREATE, RESET, ADD, MERGE);
  }

  private static Sketch forWriting(DataInvocation call) {
    return Sketches.require(Sketches.forWriting(call, TDigestType.TYPE), NO_KEY);
  }

  /** A working copy, within the memory budget. */
  static Centroids load(DataInvocation call, Sketch sketch) {
    TDigest stored = new TDigest(sketch.bytes);
    call.requireBuffer((long) stored.centroids() * WORKING_BYTES);
    return stored.load();
  }

  /** Replaces a key's digest. */
  static void store(DataInvocation call, Sketch sketch, Centroids digest) {
    long growth = Math.max(0, TDigest.size(digest.size) - sketch.bytes.length());
    sketch.prepareWrite(call, Long.MAX_VALUE, growth);
    TDigest.store(sketch, digest);
    Sketches.changed(call);
  }

  private static void create(DataInvocation call, Centroids digest) {
    TDigest.store(Sketches.create(call, TDigestType.TYPE, TDigest.size(digest.size)), digest);
    Sketches.changed(call);
  }

  private static long compression(Arguments words, int index) {
    long compression =
        Sketches.integer(words, index, "ERR T-Digest: error parsing compression parameter");
    if (compression <= 0) {
      throw new CommandError("ERR T-Digest: compression parameter needs to be a positive integer");
    }
    return Sketches.within(
        compression, 1, TDigest.MAX_COMPRESSION, "ERR T-Digest: allocation failed");
  }

  static final CommandSpec CREATE =
      Sketches.writing("tdigest.create", TDIGEST, -2)
          .categories(AclCategory.FAST)
          .arguments(
              keyArg("key"), arg("compression", Type.INTEGER).token("COMPRESSION").optional())
          .summary("Creates an empty t-digest, which estimates quantiles.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> create(call));

  private static void create(DataInvocation call) {
    if (call.count() != 2 && call.count() != 4) {
      throw call.wrongArity();
    }
    if (Sketches.forWriting(call, TDigestType.TYPE) != null) {
      throw new CommandError("ERR T-Digest: key already exists");
    }
    if (call.count() == 4 && !call.is(2, "COMPRESSION")) {
      throw WRONG_KEYWORD;
    }
    long compression = call.count() == 4 ? compression(call.arguments(), 3) : DEFAULT_COMPRESSION;
    create(call, new Centroids((double) compression, 0));
    call.reply().ok();
  }

  static final CommandSpec RESET =
      Sketches.writing("tdigest.reset", TDIGEST, 2)
          .categories(AclCategory.FAST)
          .arguments(keyArg("key"))
          .summary("Removes all observations from a t-digest.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> reset(call));

  private static void reset(DataInvocation call) {
    Sketch sketch = forWriting(call);
    store(call, sketch, new Centroids(new TDigest(sketch.bytes).compression(), 0));
    call.reply().ok();
  }

  static final CommandSpec ADD =
      Sketches.writing("tdigest.add", TDIGEST, -3)
          .arguments(keyArg("key"), arg("value", Type.DOUBLE).multiple())
          .summary("Adds observations to a t-digest.")
          .complexity("O(log C) per value on average, where C is the compression.")
          .handler((DataInvocation call) -> add(call));

  private static void add(DataInvocation call) {
    Sketch sketch = forWriting(call);
    double[] values = TDigestQueryCommands.numbers(call, "val parameter");
    for (double value : values) {
      if (Double.isInfinite(value)) {
        throw new CommandError("ERR T-Digest: val parameter needs to be a finite number");
      }
    }
    TDigest stored = new TDigest(sketch.bytes);
    if (stored.totalWeight() + values.length >= Centroids.MAX_WEIGHT) {
      throw OVERFLOW;
    }
    int size = stored.centroids();
    boolean catchesUp =
        sketch.structure().queried && stored.merged() < size && !call.origin().mustObey();
    if (catchesUp
        || values.length > Centroids.vacancies(stored.compression(), size, stored.merged())) {
      addAndMerge(call, sketch, values, catchesUp);
    } else {
      long growth = (long) values.length * TDigest.CENTROID_BYTES;
      sketch.prepareWrite(call, 2, growth);
      sketch.append(growth);
      for (int i = 0; i < values.length; i++) {
        stored.buffer(size + i, values[i]);
      }
      sketch.structure().queried = false;
      Sketches.changed(call);
    }
    call.reply().ok();
  }

  /** With {@code catchesUp}, first does the merge pass that a read would have done in Redis. */
  private static void addAndMerge(
      DataInvocation call, Sketch sketch, double[] values, boolean catchesUp) {
    Centroids digest = load(call, sketch);
    long most = Math.min(digest.size + values.length, Centroids.capacity(digest.compression));
    call.requireBuffer(most * WORKING_BYTES);
    if (catchesUp) {
      digest.compress();
    }
    for (double value : values) {
      digest.add(value, 1);
    }
    store(call, sketch, digest);
    if (catchesUp) {
      call.alsoPropagate(Ascii.bytes("TDIGEST.CDF"), call.arguments().copy(1), Ascii.bytes("0"));
    }
  }

  // ---- Merging ----

  static final CommandSpec MERGE =
      Sketches.writing("tdigest.merge", TDIGEST, -4)
          .routing(Routing.ONE_SLOT)
          .keys(KeySpec.key(2).keynum(0, 1, 1).ro())
          .arguments(
              keyArg("destination"),
              arg("numkeys", Type.INTEGER),
              keyArg("source").keySpec(1).multiple(),
              arg("compression", Type.INTEGER).token("COMPRESSION").optional(),
              flag("override", "OVERRIDE").optional())
          .summary("Merges t-digests into another, which is created if needed.")
          .complexity("O(N log N) where N is the number of centroids in all digests.")
          .handler((DataInvocation call) -> merge(call));

  /** A compression of 0 was not given. */
  private record MergeOptions(int sources, long compression, boolean override) {}

  private static MergeOptions mergeOptions(DataInvocation call) {
    long sources = Sketches.integer(call.arguments(), 2, "ERR T-Digest: error parsing numkeys");
    if (sources <= 0) {
      throw new CommandError("ERR T-Digest: numkeys needs to be a positive integer");
    }
    if (sources > call.count() - FIRST_SOURCE) {
      throw call.wrongArity();
    }
    long compression = 0;
    boolean override = false;
    for (int at = FIRST_SOURCE + (int) sources; at < call.count(); at++) {
      if (call.is(at, "OVERRIDE")) {
        override = true;
      } else if (!call.is(at, "COMPRESSION")) {
        throw WRONG_KEYWORD;
      } else if (++at == call.count()) {
        throw call.wrongArity();
      } else {
        compression = compression(call.arguments(), at);
      }
    }
    return new MergeOptions((int) sources, compression, override);
  }

  private static void merge(DataInvocation call) {
    MergeOptions options = mergeOptions(call);
    boolean exists = Sketches.forWriting(call, TDigestType.TYPE) != null;
    boolean keepsOld = exists && !options.override;
    double compression = 0;
    for (int i = 0; i < options.sources; i++) {
      Sketch source = Sketches.forReading(call, FIRST_SOURCE + i, TDigestType.TYPE);
      compression =
          Math.max(compression, new TDigest(Sketches.require(source, NO_KEY).bytes).compression());
    }
    if (options.compression > 0) {
      compression = (double) options.compression;
    } else if (keepsOld) {
      compression = new TDigest(Sketches.reopen(call, 1, TDigestType.TYPE).bytes).compression();
    }
    Centroids merged = new Centroids(compression, 0);
    WorkLimit limit = new WorkLimit(call);
    Set<ByteString> seen = new TreeSet<>();
    if (keepsOld) {
      mergeOne(call, merged, 1, limit, seen);
    }
    for (int i = 0; i < options.sources; i++) {
      mergeOne(call, merged, FIRST_SOURCE + i, limit, seen);
    }
    if (exists) {
      store(call, Sketches.reopen(call, 1, TDigestType.TYPE), merged);
    } else {
      create(call, merged);
    }
    call.reply().ok();
  }

  private static void mergeOne(
      DataInvocation call, Centroids merged, int key, WorkLimit limit, Set<ByteString> seen) {
    Sketch source = Sketches.reopen(call, key, TDigestType.TYPE);
    long steps = (long) CENTROID_STEPS * new TDigest(source.bytes).centroids();
    if (seen.add(ByteString.copyOf(call.arguments(), key))) {
      call.useBuffer(call.arguments().length(key));
      limit.allow(2 * steps);
    }
    limit.spend(steps + merged.size);
    Centroids digest = load(call, source).compress();
    if (merged.totalWeight + digest.totalWeight >= Centroids.MAX_WEIGHT) {
      throw OVERFLOW;
    }
    call.requireBuffer((merged.size + 2L * digest.size) * WORKING_BYTES);
    merged.addAll(digest);
    source.structure().queried = true;
  }
}
