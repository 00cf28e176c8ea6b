package io.vigil.core.type.probabilistic;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.type.ModuleBuilder;
import io.vigil.core.type.ModuleWriter;
import java.util.Arrays;
import java.util.List;

/**
 * T-digests. The RDB fields are compression, minimum, maximum, capacity, merged and unmerged
 * centroids, compressions, merged and unmerged weight; then all means, then all weights.
 *
 * <p>That format holds only merged centroids. A node that continues a replication stream or an AOF
 * needs the buffer as it was, so a snapshot adds the stored bytes as the value's supplement.
 */
public final class TDigestType extends SketchType {
  static final ValueType TYPE =
      SketchValues.type(13, "TDIS-TYPE", () -> TDigestType.TYPE, Encoder::new);

  /** Several times what the largest effective compression produces. */
  private static final int MAX_CENTROIDS = 500_000;

  public TDigestType() {
    super(TYPE, 0, Encoder::new);
  }

  @Override
  public List<List<CommandSpec>> commands() {
    return List.of(TDigestCommands.all(), TDigestQueryCommands.all());
  }

  @Override
  public ModuleBuilder builder(Database database) {
    return new Builder(database);
  }

  private static final class Encoder extends SketchEncoder {
    private static final int NUMBERS_PER_GROUP = 512;

    private final Centroids digest = new TDigest(bytes).load().compress();

    Encoder(SketchBytes bytes) {
      super(bytes);
    }

    @Override
    protected boolean writeGroup(long index, ModuleWriter out) {
      if (index == 0) {
        out.real(digest.compression);
        out.real(digest.min);
        out.real(digest.max);
        out.integer(Centroids.capacity(digest.compression));
        out.integer(digest.size);
        out.integer(0);
        out.integer(digest.compressions);
        out.real(digest.totalWeight);
        out.real(0);
      }
      int end = (int) Math.min((index + 1) * NUMBERS_PER_GROUP, 2L * digest.size);
      for (int i = (int) index * NUMBERS_PER_GROUP; i < end; i++) {
        out.real(i < digest.size ? digest.means[i] : digest.weights[i - digest.size]);
      }
      return end < 2 * digest.size;
    }

    @Override
    void writeSupplement(ModuleWriter out) {
      TDigest stored = new TDigest(bytes);
      if (stored.merged() < stored.centroids()) {
        out.supplement(bytes.read(0, (int) bytes.length()));
      }
    }
  }

  private static final class Builder extends SketchBuilder {
    private Centroids digest;
    private int count;
    private int numbers;
    private boolean bufferedOne;

    Builder(Database database) {
      super(database, TYPE, TDigest.HEADER_BYTES);
      expect("dddiiiidd", this::header);
    }

    private void header(long[] fields) throws RdbException {
      check(fields[4] >= 0 && fields[4] <= MAX_CENTROIDS, "number of centroids");
      count = (int) fields[4];
      // Redis does not merge a single observation, and then saves it only as minimum and maximum.
      bufferedOne = count == 0 && fields[5] == 1;
      check(fields[5] == 0 || bufferedOne, "number of unmerged centroids");
      digest = new Centroids(Double.longBitsToDouble(fields[0]), 0);
      digest.min = Double.longBitsToDouble(fields[1]);
      digest.max = Double.longBitsToDouble(fields[2]);
      digest.compressions = fields[6];
      check(fields[3] == Centroids.capacity(digest.compression), "capacity");
      next();
    }

    private void next() throws RdbException {
      if (numbers < 2 * count) {
        expect("d", this::number);
        return;
      }
      digest.size = count;
      digest.merged = count;
      digest.mergedWeight = digest.totalWeight;
      if (bufferedOne) {
        digest.add(digest.min, 1);
      }
      keep(digest);
    }

    private void number(long[] fields) throws RdbException {
      double value = Double.longBitsToDouble(fields[0]);
      if (numbers >= count) {
        digest.weights[numbers - count] = value;
        digest.totalWeight += value;
      } else {
        if (numbers == digest.means.length) {
          digest.means = Arrays.copyOf(digest.means, Math.min(count, 2 * numbers + 64));
          digest.weights = new double[digest.means.length];
        }
        digest.means[numbers] = value;
      }
      numbers++;
      next();
    }

    @Override
    protected void supplement(byte[] stored) throws RdbException {
      long centroidBytes = stored.length - TDigest.HEADER_BYTES;
      check(
          isComplete()
              && centroidBytes >= 0
              && centroidBytes % TDigest.CENTROID_BYTES == 0
              && stored.length <= TDigest.size(2 * MAX_CENTROIDS),
          "supplement");
      keep(new TDigest(new SketchBytes().inArray(stored, 0, stored.length)).load());
      sketch.structure().queried = true; // Redis would have merged the buffer when it saved.
    }

    private void keep(Centroids loaded) throws RdbException {
      check(
          loaded.compression >= 1 && loaded.compression <= TDigest.MAX_COMPRESSION, "compression");
      check(Double.isFinite(loaded.min) && Double.isFinite(loaded.max), "minimum or maximum");
      check(
          loaded.merged >= 0 && loaded.merged <= Math.min(loaded.size, MAX_CENTROIDS),
          "number of centroids");
      double total = 0;
      double merged = 0;
      for (int i = 0; i < loaded.size; i++) {
        double weight = loaded.weights[i];
        check(Double.isFinite(loaded.means[i]), "mean");
        check(weight >= 1 && weight == Math.rint(weight), "weight");
        total += weight;
        merged += i < loaded.merged ? weight : 0;
      }
      check(
          total < Centroids.MAX_WEIGHT
              && total == loaded.totalWeight
              && merged == loaded.mergedWeight,
          "total weight");
      append(Math.max(0, TDigest.size(loaded.size) - bytes.length()));
      TDigest.store(sketch, loaded);
    }
  }
}
