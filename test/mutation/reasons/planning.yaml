src/dispatch/plan/prepare.ts:
  'identitiesOf: identities.has(name)': It only saves a call. A cluster keeps its identity once it knows it, so asking again sets the same value.
src/dispatch/plan/preview.ts:
  'previewAll: !isRefusal(one)': It only narrows the type. The filter runs only after the search for a refusal has found none.
