/*
 * The read lease of strong mode (docs/adr/0010-strong-consistency.md), and its end at a hand-over, for three
 * voters. Run it with ./check.
 *
 * Logs are reduced to the epoch of their last marker; strong.pml has the rest. Time is reduced to the order
 * of events: each epoch's lease runs out at some point, and a voter's report of it never ends earlier. Clock
 * drift is left to the simulator.
 *
 * WITHOUT names one rule to leave out; each must produce a counterexample.
 */
#define AWAIT_LEASE   1  /* a winner waits out the leases that its voters report */
#define STEPPED_DOWN  2  /* only a predecessor that has stepped down ends that wait */
#define ESTABLISHED   3  /* and only if it had itself outlasted all earlier leases */
#define PREDECESSOR   4  /* and only if it led the epoch of the log that the winner has inherited */
#define RECALLED      5  /* and only if it has lent no lease to a near cache that may still use it */
#define LENDER_BACKS  6  /* a former primary reports such a lease with its vote */
#define WITHIN_LEASE  7  /* a lent lease ends with the primary's own */

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

#ifndef EPOCHS
#define EPOCHS 3
#endif

#define NODES 3
#define BIT(epoch) (1 << (epoch))

byte promised[NODES];
byte marker[NODES];     /* the epoch of the log's last marker */
byte leads[NODES];      /* the epoch that the node leads, or 0 */
byte inherited[NODES];  /* its marker before it won */
byte resigned[NODES];   /* the last epoch that it has served and given up */
bool committed[NODES];  /* a majority has its marker */
bool serves[NODES];

/* Sets of epochs. */
byte running;           /* leases that have not run out */
byte lent;              /* those of them that a near cache uses; see cache.pml */
byte backs[NODES];      /* those that the node has acknowledged, and reports with its vote */
byte awaits[NODES];     /* those that it waits out as a winner */

hidden byte i;

#define READS(n) (serves[n] && (running & BIT(leads[n])))

inline stepDown(n) {
  backs[n] = backs[n] | (RULE(LENDER_BACKS) -> lent & BIT(leads[n]) : 0);
  resigned[n] = (leads[n] != 0 && (serves[n] || !RULE(ESTABLISHED)) -> leads[n] : resigned[n]);
  leads[n] = 0;
  inherited[n] = 0;
  awaits[n] = 0;
  committed[n] = false;
  serves[n] = false
}

#define NEXT_EPOCH(a, b) ((promised[a] > promised[b] -> promised[a] : promised[b]) + 1)

/* The third node hears nothing of it. */
inline elect(n, voter) {
  NEXT_EPOCH(n, voter) <= EPOCHS && marker[n] >= marker[voter] ->
  promised[n] = NEXT_EPOCH(n, voter);
  promised[voter] = promised[n];
  stepDown(n);
  stepDown(voter);
  leads[n] = promised[n];
  inherited[n] = marker[n];
  marker[n] = leads[n];
  awaits[n] = (RULE(AWAIT_LEASE) -> backs[n] | backs[voter] : 0)
}

/* A voter's acknowledgement commits the marker, and starts or renews the lease. */
inline acknowledge(n, voter) {
  leads[n] != 0 && promised[voter] <= leads[n] ->
  stepDown(voter);
  promised[voter] = leads[n];
  marker[voter] = leads[n];
  committed[n] = true;
  running = running | BIT(leads[n]);
  backs[voter] = backs[voter] | BIT(leads[n])
}

inline runOut(epoch) {
  running & BIT(epoch) ->
  running = running & ~BIT(epoch);
  lent = (RULE(WITHIN_LEASE) -> lent & running : lent);
  for (i : 0 .. NODES - 1) {
    backs[i] = backs[i] & running;
    awaits[i] = awaits[i] & running
  };
  skip
}

#define GAVE_UP(n) ((resigned[n] == marker[n] && !(RULE(RECALLED) && (lent & BIT(marker[n])))) || (!RULE(STEPPED_DOWN) && serves[n]))

/* A former primary attaches to the winner as a replica. */
inline skipLease(n, former) {
  leads[n] != 0 && inherited[n] != 0 && marker[former] != 0 && GAVE_UP(former) &&
      (marker[former] == inherited[n] || !RULE(PREDECESSOR)) ->
  awaits[n] = 0
}

#define ME    _pid
#define NEXT  ((_pid + 1) % NODES)
#define OTHER ((_pid + 2) % NODES)

active [NODES] proctype node() {
  do
  :: d_step { elect(ME, NEXT) }
  :: d_step { elect(ME, OTHER) }
  :: d_step { acknowledge(ME, NEXT) }
  :: d_step { acknowledge(ME, OTHER) }
  :: d_step { skipLease(ME, NEXT) }
  :: d_step { skipLease(ME, OTHER) }
  :: d_step { leads[ME] != 0 -> stepDown(ME) }
  :: d_step { stepDown(ME); resigned[ME] = 0 }  /* a restart */
  :: d_step { committed[ME] && awaits[ME] == 0 -> serves[ME] = true }
  :: d_step { READS(ME) -> lent = lent | BIT(leads[ME]) }
  :: d_step { leads[ME] != 0 -> lent = lent & ~BIT(leads[ME]) }  /* a confirmed recall */
  :: d_step { serves[ME] -> assert((lent & (BIT(leads[ME]) - 1)) == 0) }
  /* No primary serves while that of an earlier epoch still reads under its lease. */
  :: d_step {
      serves[ME] ->
      assert(!(READS(NEXT) && leads[NEXT] < leads[ME]) && !(READS(OTHER) && leads[OTHER] < leads[ME]))
    }
  od
}

active proctype time() {
  do
  :: d_step { runOut(1) }
  :: d_step { runOut(2) }
  :: d_step { runOut(3) }
  :: d_step { runOut(4) }
  :: d_step { runOut(5) }
  od
}
