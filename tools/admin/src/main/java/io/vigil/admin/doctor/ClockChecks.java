package io.vigil.admin.doctor;

import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.Member.ClockOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Finds the processes whose wall clock differs from the median of the deployment. */
final class ClockChecks {
  private static final long MAX_DIFFERENCE_MS = 1_000;

  private ClockChecks() {}

  static void run(Collection<Member> members, Report report) {
    List<Member> measured = members.stream().filter(each -> each.clock != null).toList();
    List<ClockOffset> offsets = new ArrayList<>(measured.stream().map(each -> each.clock).toList());
    if (offsets.isEmpty()) {
      return;
    }
    offsets.sort(Comparator.comparingLong(each -> each.minMs() + each.maxMs()));
    ClockOffset lower = offsets.get((offsets.size() - 1) / 2);
    ClockOffset upper = offsets.get(offsets.size() / 2);
    // The doctor's own clock only breaks a tie.
    ClockOffset median = Math.abs(lower.maxMs()) <= Math.abs(upper.minMs()) ? lower : upper;
    for (Member member : measured) {
      long aheadMs = member.clock.minMs() - median.maxMs();
      long behindMs = median.minMs() - member.clock.maxMs();
      if (Math.max(aheadMs, behindMs) > MAX_DIFFERENCE_MS) {
        report.warning(
            Check.CLOCKS_DIFFER,
            member,
            String.format(
                Locale.ROOT,
                "Its clock is %.1f s %s the others.%s",
                Math.max(aheadMs, behindMs) / 1000.0,
                aheadMs > 0 ? "ahead of" : "behind",
                consequence(member)));
      }
    }
  }

  private static String consequence(Member member) {
    if (member.isSentinel()) {
      return "";
    }
    return member.info.has("vigil_group_clock_offset_ms")
        ? " TTLs are safe while a majority of the clocks is right."
        : " A failover to or from this node makes keys expire that much too early or too late.";
  }
}
