src/features/git/plan/change.ts:
  'bindWithHooks: hooks === bound.hooks': It only saves renders. With equal hashes, each later return gives the same binding.
src/features/git/plan/new-to-git.ts:
  'hasNewValues: "sideEffect" in command': It only narrows the type. A missing property is undefined, so the comparison after it is false too.
