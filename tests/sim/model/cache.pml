/*
 * The near cache (docs/adr/0038-near-cache.md) for one key, one primary, one proxy and one of the application's
 * threads. lease.pml has the change of the primary. Run it with ./check.
 *
 * Any process may stall for any time, and the link may close at one end only. Clock drift is left to the simulator.
 *
 * WITHOUT names one rule to leave out; each must produce a counterexample.
 */
#define AWAIT_HOLDER    1  /* a write is visible once the proxy has confirmed, or its lease has ended */
#define FROM_REQUEST    2  /* the proxy counts its lease from the moment at which it asked */
#define VISIBLE_FILL    3  /* only a visible value is offered */
#define CLOSE_IS_SILENT 4  /* a closed link ends no lease */
#define TELL_LAPSED     5  /* a proxy without a lease is sent invalidations too, ahead of its next lease */
#define LEASE_FIRST     6  /* a thread reads the lease before it checks the entry */

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

#define LEASE 2
#define NONE  255

mtype = { FILL, INVALIDATE, GRANT };
chan down = [3] of { mtype, byte };

byte time;
byte written, visible;
bool tracked, closed;
byte lentUntil;
byte deadline[WRITES + 1];  /* until when each write waits for its confirmation */

byte entry = NONE;
byte leaseEnd;
byte asked = NONE;          /* the time in a request that is under way */
byte confirmed;

active proctype primary() {
end:
  do
  :: d_step { time < TICKS -> time++ }
  :: d_step {
      !closed && nfull(down) && (written == visible || !RULE(VISIBLE_FILL)) ->
      tracked = true;
      down!FILL, written
    }
  :: d_step { !closed && nfull(down) && asked != NONE -> lentUntil = time + LEASE; down!GRANT, asked; asked = NONE }
  :: d_step {
      written < WRITES && nfull(down) ->
      written++;
      deadline[written] = (tracked && RULE(AWAIT_HOLDER) -> lentUntil : 0);
      if
      :: tracked && !closed && (time < lentUntil || RULE(TELL_LAPSED)) -> down!INVALIDATE, written
      :: else
      fi;
      tracked = false
    }
  :: d_step { visible < written && (confirmed > visible || time >= deadline[visible + 1]) -> visible++ }
  :: d_step { !closed -> closed = true; lentUntil = (RULE(CLOSE_IS_SILENT) -> lentUntil : 0) }
  od
}

active proctype proxy() {
  byte from;
end:
  do
  :: d_step { asked == NONE -> asked = time }
  :: d_step { down?GRANT, from -> leaseEnd = LEASE + (RULE(FROM_REQUEST) -> from : time); from = 0 }
  :: down?FILL, entry
  :: d_step { down?INVALIDATE, confirmed -> entry = NONE }
  od
}

active proctype thread() {
  byte floor, value, until;
  floor = visible;
  if
  :: RULE(LEASE_FIRST) -> until = leaseEnd; value = entry
  :: else -> value = entry; until = leaseEnd
  fi;
  assert(value == NONE || time >= until || (floor <= value && value <= visible))
}
