package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.env.IoError;
import io.vigil.core.resp.Reply;

/**
 * What polling one address has shown so far. Times are monotonic.
 *
 * @param status the last that came from there, however old; null before the first
 * @param askedMs when that status or its last renewal was requested, so it is no older than this
 * @param heardMs when it arrived, or else when the address was first dialed
 * @param reportAskedMs as {@code askedMs}, but a {@link Renewal} does not count
 * @param reportHeardMs the same for {@code heardMs}
 * @param isGone true if the process that sent it has ended: it has closed the link and takes no new
 *     one, or another process is loading there
 * @param isMember true if that status is current and comes from another node of this group
 * @param isStranger true if that status comes from a node that counts for nothing here
 * @param failure why the last attempt brought no status; empty if it did
 * @param dialError why the last attempt brought no connection; null if it did, or if none has ended
 */
public record Contact(
    Address address,
    Status status,
    long askedMs,
    long heardMs,
    long reportAskedMs,
    long reportHeardMs,
    boolean isGone,
    boolean isMember,
    boolean isStranger,
    String failure,
    IoError dialError) {
  /** True if the last attempt ended in an error reply with one of these codes. */
  public boolean failedWith(String... codes) {
    return new Reply.Failure(failure).isError(codes);
  }
}
