package io.vigil.core.consensus;

import io.vigil.core.propagation.Position;

/**
 * What a voter keeps on disk at a relaxed durability level, whatever becomes of its data.
 *
 * @param view the latest that it has held
 * @param offset in that view's epoch, at which it last saved the view or the shared state; 0 if
 *     that is lost. For a node with damaged files, the last that it is known to have acknowledged.
 */
public record Remembered(View view, long offset) {
  static final Remembered NOTHING = new Remembered(View.NONE, 0);

  /** Null for malformed text. */
  static Remembered parse(String text) {
    String[] parts = text.split("@", 2);
    View view = parts.length < 2 ? null : View.parse(parts[1].replace('|', ','));
    long offset = Position.number(parts[0]);
    return view == null || offset < 0 ? null : new Remembered(view, offset);
  }

  /** Without commas or spaces. */
  String encode() {
    return offset + "@" + view.encode().replace(',', '|');
  }

  LogPosition position() {
    return offset == 0 ? LogPosition.START : new LogPosition(view.epoch(), offset);
  }

  boolean isAfter(Remembered other) {
    return view.isLaterThan(other.view) || (!other.view.isLaterThan(view) && offset > other.offset);
  }
}
