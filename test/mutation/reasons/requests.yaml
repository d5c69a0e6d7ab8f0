src/dispatch/execute/execute.ts:
  'execute: claimed === "replanned"': The string has no state, so the next condition holds for it, frees the locks and ends the job in the same way.
  'execute: claimed.state !== "executing"': A request gets its execution only with the claim that makes it executing. One that went back to its votes, was denied or was done already has none, so the other half of the condition holds.
src/dispatch/request/run-transition.ts:
  'withLateDigestJob: !effects.some(({ kind }) => kind === "card")': A step gets a digest job only with a card or an `ask`, and each `ask` comes with a card. So without a card there is no job to delay.
