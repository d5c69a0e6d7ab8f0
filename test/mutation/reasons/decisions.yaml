src/approvals/lifecycle/execution.ts:
  'onStepRecorded: isIntent #2': A commit needs an earlier step that is intended. After such a step, the next condition refuses only another intent, so an outcome passes either way.
src/approvals/policy/policy.ts:
  'withDeniedReads: decision.kind === "deny"': It only saves work. `mergeDecisionPart` returns a denied whole unchanged.
  'withDeniedReads: reads.length === 0': It only saves work. Without reads no denial is found, and the last line returns the same decision.
src/features/workload-freezes/judge-place.ts:
  'isLeftAloneByHelm: release === null': The type rules it out. `releaseIn` returns a change or undefined, and never null.
src/dispatch/stages/decide.ts:
  'describeFreeze: freeze === null': It only saves work. The decision asks the freezes about the same questions, so it is not frozen either, and the last line returns null.
