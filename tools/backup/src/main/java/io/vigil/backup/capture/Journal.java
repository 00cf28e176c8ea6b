package io.vigil.backup.capture;

import io.vigil.backup.archive.Branch;
import io.vigil.backup.archive.Catalog;
import io.vigil.backup.archive.Chunk;
import io.vigil.backup.archive.Container;
import io.vigil.backup.archive.Event;
import io.vigil.backup.archive.Gap;
import io.vigil.backup.archive.Interval;
import io.vigil.backup.archive.Source;
import io.vigil.backup.archive.Span;
import io.vigil.backup.archive.Summary;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;

/**
 * Gathers what all followers receive, and seals it into spool entries: a summary followed by a
 * compressed section. If the spool has no room the data are dropped, and the gap is recorded.
 */
final class Journal {
  private static final int SECTION_BYTES = 1 << 20;

  private final Run run;
  private final Spool spool;

  /** The archive as it will be once the spool is uploaded. */
  private final Catalog catalog;

  private ByteArrayOutputStream chunks = new ByteArrayOutputStream();
  private Summary pending = new Summary();
  private Source source;
  private boolean dropping;

  Journal(Run run, Spool spool, Catalog catalog) {
    this.run = run;
    this.spool = spool;
    this.catalog = catalog;
  }

  synchronized void append(Span span, Chunk chunk, List<Event> events) {
    try {
      chunk.write(new DataOutputStream(chunks));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    pending.add(span);
    pending.events().addAll(events);
    if (chunks.size() >= SECTION_BYTES) {
      seal();
    }
  }

  /** Names the deployment that the data come from. */
  synchronized void source(Source latest) {
    source = latest;
    pending.sources().add(latest);
  }

  synchronized void cover(Interval time) {
    pending.cover(time);
  }

  /** Takes effect in the catalog at once, even if the spool is full. */
  synchronized void branch(Branch branch) {
    pending.branches().add(branch);
    Summary only = new Summary();
    only.branches().add(branch);
    catalog.add(only);
  }

  synchronized void gap(String reason) {
    if (pending.gaps().stream().noneMatch(each -> each.reason().equals(reason))) {
      pending.gaps().add(new Gap(run.nowMs(), reason));
      run.gaps.incrementAndGet();
      run.log.warning("The archive has a gap: " + reason);
    }
  }

  synchronized void seal() {
    if (pending.spans().isEmpty()) {
      return;
    }
    if (source != null) {
      pending.sources().add(source);
    }
    Summary sealed = pending;
    pending = new Summary();
    // Each gap costs a snapshot, so one long gap is better than many short ones.
    dropping = (dropping && !spool.isEmpty()) || !trySpooling(sealed);
    if (dropping) {
      pending.branches().addAll(0, sealed.branches());
      pending.gaps().addAll(sealed.gaps());
    } else {
      // The catalog has the branches already, and no use for the rest.
      sealed.branches().clear();
      sealed.events().clear();
      sealed.gaps().clear();
      catalog.add(sealed);
    }
    chunks = new ByteArrayOutputStream();
  }

  private boolean trySpooling(Summary sealed) {
    try {
      byte[] summary = sealed.encode();
      byte[] section = Container.section(chunks.toByteArray(), chunks.size());
      spool.add(
          ByteBuffer.allocate(summary.length + section.length).put(summary).put(section).array());
      return true;
    } catch (IOException e) {
      if (!dropping) {
        gap(e.getMessage());
      }
      return false;
    }
  }

  synchronized boolean isDropping() {
    return dropping;
  }

  synchronized void forgetBefore(long ms) {
    catalog.forgetBefore(ms);
  }

  /** Reads or changes the catalog, which is valid only during the call. */
  synchronized <T> T withCatalog(Function<Catalog, T> use) {
    return use.apply(catalog);
  }
}
