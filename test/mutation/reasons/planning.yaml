src/dispatch/plan/prepare.ts:
  'identitiesOf: identities.has(name)': It only saves a call. A cluster keeps its identity once it knows it, so asking again sets the same value.
