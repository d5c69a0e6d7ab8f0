src/dispatch/plan/prepare.ts:
  'readIdentities: identities.has(name)': It only saves a call. Asking again sets the same value or refuses.
src/dispatch/plan/preview.ts:
  'previewAll: !isRefusal(change)': It only narrows the type. The filter runs only after the search for a refusal has found none.
