src/dispatch/request/run-transition.ts:
  'withLateDigestJob: !effects.some(({ kind }) => kind === "card")': A step gets a digest job only with a card or an `ask`, and each `ask` comes with a card. So without a card there is no job to delay.
