src/features/git/plan/change.ts:
  'changesIn: changed.length === 0': It only saves work. Without changed objects the rest reads nothing and returns an empty list too.
src/integrations/kubernetes/write.ts:
  'preview: isRefusal(answer)': A refusal is no answer, so the next two conditions pass it by, and `bodyOf` returns the same refusal.
