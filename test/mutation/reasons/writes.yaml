src/dispatch/execute/write-change.ts:
  'showsDone: live === null': The next operand gives the same answer. A missing object has the empty uid, and a deletion always names the uid of an object that was read.
