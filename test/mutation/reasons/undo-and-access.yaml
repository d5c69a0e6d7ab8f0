src/features/canary/advance.ts:
  'judgeStep: isStored': A canary that has ended or moved on never returns to its step. So `shift` and `recordOutcome` find the same in their own transactions, and store and send nothing.
src/dispatch/renames/compare.ts:
  'compareClusters: name !== from.name': The same name with the same uid takes the first branch, where `isNew` drops it.
src/dispatch/renames/follow.ts:
  'readState: !accepted.some((cluster) => cluster.name === name)': A configured cluster would be compared a second time, without its environment. It has no freeze to lose by that, so nothing is described.
  'followRenames: canonicalJson(next) === canonicalJson(state.known)': It only saves a transaction that stores the same list.
  'followRenames: names.size > 0': It only saves work. Without new names each record keeps its own.
src/dispatch/renames/records.ts:
  'renameFreezes: moved.length > 0': It only saves the write of an empty list.
src/dispatch/restore/reset.ts:
  'signEverybodyOut: link.endedAt !== null': It only saves work. The store refuses to replace a link that has ended, so the next condition skips it too.
  'signEverybodyOut: !(await tx.links.replace(endLink(link, clock.now()), link.revision))': The link was read in this transaction, under the write lock, so its revision is the stored one.
