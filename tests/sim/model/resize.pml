/*
 * Changes of the read lease's length (docs/adr/0010-strong-consistency.md). Run it with ./check.
 *
 * lease.pml assumes that a voter's report never ends before a lease that it has acknowledged. This checks that
 * assumption in discrete time, for the voter that a commit and a later election have in common.
 *
 * WITHOUT names one rule to leave out; each must produce a counterexample.
 */
#define GROW_LATER      1  /* a longer lease applies only to renewals appended after its view */
#define SHRINK_AT_ONCE  2  /* a shorter one also to the running lease and to a renewal under way */
#define STORED_LENGTH   3  /* a voter that starts reports a whole lease of its stored view */

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

#ifndef LONGEST
#define LONGEST 3
#endif
#define SHORTEST 1
#define RENEWAL  0
#define MIN(a, b) ((a) < (b) -> (a) : (b))
#define MAX(a, b) ((a) > (b) -> (a) : (b))

chan stream = [3] of { byte };  /* a renewal, or the length in a new view */

/* The primary. */
byte length = SHORTEST;
byte leaseAge, leaseLength, renewalAge, renewalLength;
bool renewing, acknowledged;

/* The voter. */
byte stored = SHORTEST;
byte reported;

inline resize(next) {
  length = next;
  stream!length;
  leaseLength = (RULE(SHRINK_AT_ONCE) -> MIN(leaseLength, length) : leaseLength);
  renewalLength = (RULE(SHRINK_AT_ONCE) -> MIN(renewalLength, length) : renewalLength)
}

active proctype group() {
  byte entry;
  do
  :: d_step { nfull(stream) && length < LONGEST -> resize(length + 1) }
  :: d_step { nfull(stream) && length > SHORTEST -> resize(length - 1) }
  :: d_step { nfull(stream) && !renewing -> stream!RENEWAL; renewing = true; renewalAge = 0; renewalLength = length }
  :: d_step {
      stream?entry ->
      stored = (entry == RENEWAL -> stored : entry);
      reported = MAX(reported, stored);
      acknowledged = acknowledged || entry == RENEWAL
    }
  :: d_step {
      acknowledged ->
      leaseAge = renewalAge;
      leaseLength = (RULE(GROW_LATER) -> renewalLength : length);
      renewing = false;
      acknowledged = false
    }
  :: reported = (RULE(STORED_LENGTH) -> stored : SHORTEST)  /* a restart */
  :: d_step {
      leaseAge = MIN(leaseAge + 1, LONGEST);
      renewalAge = MIN(renewalAge + 1, LONGEST);
      reported = MAX(reported - 1, 0)
    }
  :: assert(leaseLength - leaseAge <= reported)
  od
}
