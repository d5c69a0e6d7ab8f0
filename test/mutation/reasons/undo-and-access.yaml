src/features/canary/advance.ts:
  'judge: isStored': A canary that has ended or moved on never returns to its step. So `shift` and `recordOutcome` find the same in their own transactions, and store and send nothing.
src/dispatch/auto-undo/job.ts:
  'advanceAutoUndo: change.autoUndo.isDelayed !== true': It only saves a transaction. `recordDelay` finds the same in its own, and stores nothing.
