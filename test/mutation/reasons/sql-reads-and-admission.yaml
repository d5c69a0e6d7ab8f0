src/dispatch/admission/grants.ts:
  'mayApply: (probe?.subject.user ?? user) === user': It only saves reading other people's requests. `grantDraft` makes the probe for the one subject of the plan's binding, and `grantsStream` then compares that subject with the user.
src/dispatch/admission/later-writes.ts:
  'setsWeights: after !== null': The next condition gives the same result. `fieldDifferences` reports one difference between an object and null.
