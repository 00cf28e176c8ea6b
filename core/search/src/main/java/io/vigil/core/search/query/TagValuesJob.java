package io.vigil.core.search.query;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.SlicedReads;
import io.vigil.core.command.data.SlicedReads.Slice;
import io.vigil.core.search.index.PairCursor;
import io.vigil.core.search.index.SearchIndex;
import io.vigil.core.search.index.Terms;
import io.vigil.core.search.schema.Field;
import io.vigil.core.spec.CommandError;
import java.util.TreeSet;

/** FT.TAGVALS. */
public final class TagValuesJob implements SlicedReads.Job {
  private static final int TAG_BYTES = 96;

  private final Terms terms;
  private final PairCursor cursor;
  private final StagedReply staged;

  /** The cursor orders tags only by their first bytes. These share them. */
  private final TreeSet<String> run = new TreeSet<>();

  private long runKey;

  /** The first tag of the next run, while this one is written. */
  private String ahead;

  private boolean isWalked;
  private long count;

  public TagValuesJob(DataInvocation call, SearchIndex index, Slice slice) {
    int field = index.schema().indexOf(call.text(2));
    if (field < 0 || index.schema().fields().get(field).type() != Field.Type.TAG) {
      throw new CommandError(field < 0 ? "No such field" : "Not a tag field");
    }
    terms = index.terms;
    cursor = terms.near(field, "");
    staged = new StagedReply(call, slice);
  }

  @Override
  public boolean step(DataInvocation call, Slice slice) {
    while (!slice.isSpent()) {
      slice.spend(10);
      if (ahead == null && !isWalked) {
        isWalked = cursor.resume((key, term) -> collect(key, terms.text(term), slice));
      } else if (!run.isEmpty()) {
        slice.hold(-TAG_BYTES - run.first().length());
        staged.out.bulk(run.pollFirst());
        staged.charge();
        count++;
      } else if (ahead != null) {
        run.add(ahead);
        ahead = null;
      } else {
        call.reply().set(count);
        staged.moveTo(call.reply());
        return true;
      }
    }
    return false;
  }

  private boolean collect(long key, String tag, Slice slice) {
    slice.hold((long) TAG_BYTES + tag.length());
    slice.spend(20 + tag.length() / 64);
    if (key == runKey) {
      run.add(tag);
    } else {
      runKey = key;
      ahead = tag;
    }
    return ahead == null && !slice.isSpent();
  }
}
