/*
 * Two data nodes and a witness (docs/adr/0039-witness.md). Run it with ./check.
 *
 * Every entry is a write, and a log is a sequence of epochs. A primary's first entry is its marker. Elections are one
 * step, since strong.pml checks their messages. Three things must hold:
 *
 *   a primary has every committed entry;
 *   some data node has fsynced what the witness has acknowledged;
 *   while both data nodes count as current, either can be elected with the witness's vote alone.
 *
 * WITHOUT names one rule to leave out; each must produce a counterexample.
 */
#define ONLY_WHEN_AWAY  1  /* the witness gets uncommitted positions only while a data node is away */
#define FSYNC_FIRST     2  /* and only those that a data node has fsynced */
#define PASSED_WITNESS  3  /* a data node that has returned is current only once it has passed them */
#define WITNESS_COUNTS  4  /* the witness helps to elect no node that is behind its position */
#define DURABLE_MARK    5  /* its position outlasts a restart */
#define FENCE           6  /* it acknowledges nothing to a primary of an epoch before its last vote */

#ifndef WITHOUT
#define WITHOUT 0
#endif
#define RULE(name) (WITHOUT != name)

#ifndef EPOCHS
#define EPOCHS 3
#endif
#ifndef ENTRIES
#define ENTRIES 3
#endif
#define W 2
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define MIN(a, b) ((a) < (b) -> (a) : (b))

/* A position is one number that orders by epoch, then by length. */
#define POSITION(epoch, length) ((epoch) * (ENTRIES + 1) + (length))
#define EPOCH_OF(position) ((position) / (ENTRIES + 1))
#define LENGTH_OF(position) ((position) % (ENTRIES + 1))

typedef Node {
  byte log[ENTRIES + 1];  /* the epoch of each entry, from 1 */
  byte length, synced;
  /* While it leads. */
  byte epoch, marker, committed;
  byte byReplica, byWitness;  /* what they have acknowledged */
  byte offered, soloLength;   /* the last position sent to the witness, and the last that was uncommitted */
  bool away
}
Node node[2];
byte promised[3];
byte witnessed;  /* the witness's position */

/* The longest committed log. */
byte chosen[ENTRIES + 1];
byte chosenLength;

#define END(n) POSITION(node[n].log[node[n].length], node[n].length)
#define SYNCED(n) POSITION(node[n].log[node[n].synced], node[n].synced)
#define LEADS(n) (node[n].epoch > 0)
#define LATEST MAX(promised[0], MAX(promised[1], promised[W]))
#define HEARS(voter, n) (promised[voter] <= node[n].epoch)
#define SUPPORTS(voter, n) ((voter) == W -> (witnessed <= END(n) || !RULE(WITNESS_COUNTS)) : END(1 - n) <= END(n))
#define HELD(n) (RULE(FSYNC_FIRST) -> MAX(node[n].synced, node[n].byReplica) : node[n].length)
#define IS_CURRENT(n) (!node[n].away && node[n].byReplica >= MAX(node[n].marker, (RULE(PASSED_WITNESS) -> node[n].soloLength : 0)))

inline stepDown(former) {
  node[former].epoch = 0; node[former].marker = 0; node[former].committed = 0; node[former].byReplica = 0; node[former].byWitness = 0;
  node[former].offered = 0; node[former].soloLength = 0; node[former].away = false
}

inline append(writer) {
  node[writer].length++;
  node[writer].log[node[writer].length] = node[writer].epoch
}

inline elect(winner, voter) {
  i = LATEST + 1;
  stepDown(winner);
  if
  :: voter != W -> stepDown(1 - winner)
  :: else
  fi;
  promised[winner] = i; promised[voter] = i; node[winner].epoch = i;
  assert(node[winner].length >= chosenLength);
  for (i : 1 .. ENTRIES) { assert(i > chosenLength || node[winner].log[i] == chosen[i]) };
  append(winner);
  node[winner].marker = node[winner].length;
  i = 0
}

/* The other data node takes the primary's log up to the marker, or one more entry, and fsyncs it. */
inline replicate(leader) {
  stepDown(1 - leader);
  promised[1 - leader] = node[leader].epoch;
  node[leader].byReplica = MAX(node[leader].byReplica + 1, node[leader].marker);
  for (i : 1 .. ENTRIES) { node[1 - leader].log[i] = (i <= node[leader].byReplica -> node[leader].log[i] : 0) }
  node[1 - leader].length = node[leader].byReplica;
  node[1 - leader].synced = node[leader].byReplica;
  i = 0
}

#define MAJORITY(n) MAX(MIN(node[n].synced, node[n].byReplica), MIN(MAX(node[n].synced, node[n].byReplica), node[n].byWitness))

inline commit(leader) {
  node[leader].committed = MAJORITY(leader);
  for (i : 1 .. ENTRIES) {
    assert(i > chosenLength || i > node[leader].committed || chosen[i] == node[leader].log[i]);
    chosen[i] = (i > node[leader].committed -> chosen[i] : node[leader].log[i])
  };
  chosenLength = MAX(chosenLength, node[leader].committed);
  i = 0
}

inline restart(crashed) {
  stepDown(crashed);
  node[crashed].length = node[crashed].synced;
  for (i : 1 .. ENTRIES) { node[crashed].log[i] = (i > node[crashed].synced -> 0 : node[crashed].log[i]) };
  i = 0
}

active [2] proctype dataNode() {
  byte n = _pid, i;
  do
  :: d_step { LATEST < EPOCHS && node[n].length < ENTRIES && SUPPORTS(W, n) -> elect(n, W) }
  :: d_step { LATEST < EPOCHS && node[n].length < ENTRIES && SUPPORTS(1 - n, n) -> elect(n, 1 - n) }
  :: d_step { LEADS(n) && node[n].length < ENTRIES -> append(n) }
  :: d_step { node[n].synced < node[n].length -> node[n].synced++ }
  :: d_step { LEADS(n) && HEARS(1 - n, n) && node[n].byReplica < node[n].length -> replicate(n) }
  :: d_step { LEADS(n) && MAJORITY(n) > node[n].committed && MAJORITY(n) >= node[n].marker -> commit(n) }
  :: d_step { LEADS(n) -> node[n].away = !node[n].away }
  /* The primary sends a position, and the witness saves it. */
  :: d_step { LEADS(n) && node[n].committed > node[n].offered -> node[n].offered = node[n].committed }
  :: d_step {
      LEADS(n) && (node[n].away || !RULE(ONLY_WHEN_AWAY)) && HELD(n) > MAX(node[n].offered, node[n].committed) && HELD(n) >= node[n].marker ->
      node[n].offered = HELD(n);
      node[n].soloLength = (node[n].away -> node[n].offered : node[n].soloLength)
    }
  :: d_step {
      LEADS(n) && node[n].offered > 0 && (HEARS(W, n) || !RULE(FENCE)) ->
      witnessed = MAX(witnessed, POSITION(node[n].epoch, node[n].offered));
      promised[W] = MAX(promised[W], node[n].epoch)
    }
  :: d_step {
      LEADS(n) && (HEARS(W, n) || !RULE(FENCE)) && EPOCH_OF(witnessed) == node[n].epoch ->
      node[n].byWitness = MAX(node[n].byWitness, LENGTH_OF(witnessed))
    }
  :: d_step { restart(n) }
  :: d_step { !RULE(DURABLE_MARK) -> witnessed = 0 }
  :: assert(witnessed <= MAX(SYNCED(0), SYNCED(1)))
  :: assert(!(LEADS(n) && node[n].epoch == LATEST && IS_CURRENT(n)) || witnessed <= SYNCED(1 - n))
  od
}
