src/dispatch/execute/write-change.ts:
  'showsDone: live === null': The next operand gives the same answer. A missing object has the empty uid, and a deletion always names the uid of an object that was read.
  'pathsChangedSince: change.operation === "delete"': The last operand gives the same answer. The preview of a deletion always sets `after` to null.
  'unapprovedPaths: change.operation === "delete"': The last operand gives the same answer. The preview of a deletion always sets `after` to null.
src/dispatch/execute/replan-change.ts:
  'previewAgain: !live': A later operand gives the same answer. A missing object has the empty uid, and each change but a creation names the uid of an object that was read.
  'previewAgain: approved.operation === "create"': The last operand gives the same answer. A creation has the empty uid, and an object that exists has another.
