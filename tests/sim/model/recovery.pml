/*
 * How three voters at a relaxed durability level elect a primary when any of them may lose acknowledged
 * entries in a restart. Run it with ./check recovery.
 *
 * A restart keeps the voter's promise and the epoch of its last view, and either none of its log or all
 * but the last entry. A vote says what the voter held when it was sent, and counts however late it
 * arrives. Any step may be put off forever, which covers pauses and partitions.
 *
 * Changes of voters, and nodes that return without their files, are left to strong.pml and the simulator.
 *
 * WITHOUT names one rule to leave out; each must produce a counterexample.
 */
#define DURABLE_VOTE  1  /* a promise outlasts the data */
#define AMNESIA       2  /* an amnesic voter vouches for a log only if that provably has all it acknowledged */
#define CATCH_UP      3  /* it stays amnesic until it has the whole log of a primary */
#define MAJORITY_LOST 4  /* data are given up only if a majority is amnesic */
#define BEST_COPY     5  /* no voter's log is later than the winner's */

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

#ifndef EPOCHS
#define EPOCHS 3
#endif
#ifndef ENTRIES
#define ENTRIES 2
#endif
#ifndef RESTARTS
#define RESTARTS 3
#endif

#define NODES 3
#define HAS(set, n)  ((set) >> (n) & 1)
#define SIZE(set)    (HAS(set, 0) + HAS(set, 1) + HAS(set, 2))
#define LAST(set)    ((set) >= 4 -> 4 : ((set) >= 2 -> 2 : (set)))

#define FOLLOWER  0
#define CANDIDATE 1
#define PRIMARY   2

byte role[NODES], promised[NODES];
byte log[NODES];        /* a set of entries; later ones have higher bits */
byte epoch[NODES];      /* of the log's last marker */
byte remembered[NODES]; /* the latest epoch in which it has acknowledged anything */
bit amnesic[NODES];
bit wrote[NODES];       /* it was the primary of its log's epoch, in this run */
byte votes[NODES];      /* candidate: the voters whose logs are not later than its own */
byte vouching[NODES];   /* candidate: those of them that know it to have all that they acknowledged */
byte forgetful[NODES];  /* candidate: those of them that are amnesic */
byte inherited[EPOCHS + 1]; /* the entries before each epoch's marker */
byte entries, restarts;

/* History, for the assertions only. */
byte committed;
byte elected;           /* a set of epochs */
byte restarted;         /* the nodes that have ever lost their state */
byte lossEpoch;

inline resign(n) {
  role[n] = FOLLOWER;
  votes[n] = 0;
  vouching[n] = 0;
  forgetful[n] = 0
}

#define IS_AHEAD(a, b) (epoch[a] > epoch[b] || (epoch[a] == epoch[b] && log[a] > log[b]))
#define IS_COVERED(n, c) (epoch[c] > remembered[n] || (epoch[c] == remembered[n] && wrote[c]))

inline count(n, c) {
  votes[c] = votes[c] | 1 << n;
  forgetful[c] = forgetful[c] | amnesic[n] << n;
  if
  :: !amnesic[n] || IS_COVERED(n, c) || !RULE(AMNESIA) -> vouching[c] = vouching[c] | 1 << n
  :: else
  fi
}

inline stand(n, polled) {
  promised[polled] < EPOCHS && (polled == n || promised[polled] > promised[n]) ->
  resign(n);
  promised[n] = promised[polled] + 1;
  role[n] = CANDIDATE;
  count(n, n)
}

inline vote(n, c) {
  role[c] == CANDIDATE && promised[c] > promised[n] ->
  promised[n] = promised[c];
  resign(n);
  if
  :: !IS_AHEAD(n, c) || !RULE(BEST_COPY) -> count(n, c)
  :: else
  fi
}

inline lead(n) {
  /* No epoch has two primaries. */
  assert(!HAS(elected, promised[n]));
  elected = elected | 1 << promised[n];
  resign(n);
  role[n] = PRIMARY;
  epoch[n] = promised[n];
  inherited[epoch[n]] = log[n];
  remembered[n] = promised[n];
  amnesic[n] = 0;
  wrote[n] = 1
}

inline win(n) {
  role[n] == CANDIDATE && SIZE(vouching[n]) >= 2 ->
  /* An election that records no loss has none, unless a later one has already taken over. */
  assert((committed & ~log[n]) == 0 || elected >= 1 << promised[n]);
  lead(n)
}

inline recover(n) {
  role[n] == CANDIDATE && SIZE(votes[n]) >= 2 && (SIZE(forgetful[n]) >= 2 || !RULE(MAJORITY_LOST)) ->
  /* The failure of a minority loses nothing. */
  assert((committed & ~log[n]) == 0 || SIZE(restarted) >= 2 || elected >= 1 << promised[n]);
  if
  :: promised[n] > lossEpoch -> lossEpoch = promised[n]; committed = committed & log[n]
  :: else
  fi;
  lead(n)
}

inline append(n) {
  role[n] == PRIMARY && entries < ENTRIES ->
  log[n] = log[n] | 1 << entries;
  entries++
}

/* The voter copies the log, or all but its last entry, and acknowledges that. */
inline follow(n, p, part) {
  role[p] == PRIMARY && promised[n] <= epoch[p] &&
      (!part || (amnesic[n] && log[p] != inherited[epoch[p]] && IS_AHEAD(p, n))) ->
  resign(n);
  promised[n] = epoch[p];
  remembered[n] = epoch[p];
  wrote[n] = 0;
  epoch[n] = epoch[p];
  if
  :: part ->
    log[n] = log[p] & ~LAST(log[p]);
    amnesic[n] = RULE(CATCH_UP)
  :: else ->
    log[n] = log[p];
    amnesic[n] = 0;
    if
    :: epoch[p] >= lossEpoch -> committed = committed | log[p]
    :: else
    fi
  fi
}

inline restart(n, keepsSome) {
  restarts < RESTARTS ->
  restarts++;
  restarted = restarted | 1 << n;
  resign(n);
  if
  :: keepsSome && (log[n] & ~inherited[epoch[n]]) != 0 -> log[n] = log[n] & ~LAST(log[n])
  :: else -> log[n] = 0; epoch[n] = 0
  fi;
  promised[n] = (RULE(DURABLE_VOTE) -> promised[n] : 0);
  amnesic[n] = 1;
  wrote[n] = 0
}

#define NEXT  ((me + 1) % NODES)
#define OTHER ((me + 2) % NODES)

proctype node(byte me) {
end:
  do
  :: d_step { stand(me, me) }
  :: d_step { stand(me, NEXT) }
  :: d_step { stand(me, OTHER) }
  :: d_step { vote(me, NEXT) }
  :: d_step { vote(me, OTHER) }
  :: d_step { win(me) }
  :: d_step { recover(me) }
  :: d_step { append(me) }
  :: d_step { follow(me, NEXT, 0) }
  :: d_step { follow(me, OTHER, 0) }
  :: d_step { follow(me, NEXT, 1) }
  :: d_step { follow(me, OTHER, 1) }
  :: d_step { restart(me, 0) }
  :: d_step { restart(me, 1) }
  od
}

init {
  atomic { run node(0); run node(1); run node(2) }
}
