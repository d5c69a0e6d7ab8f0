src/features/canary/advance.ts:
  'advanceCanary: checkStep(deps, running, live)': It is no check that refuses. `checkStep` does the step's work and returns nothing, so there is no answer to drop.
  'judge: isStored': A canary that has ended or moved on never returns to its step. So `shift` and `recordOutcome` find the same in their own transactions, and store and send nothing.
