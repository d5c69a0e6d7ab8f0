src/features/git/plan/preview.ts:
  'previewChanges: changed.length === 0': It only saves work. Without changed objects the rest reads nothing and returns an empty list too.
src/integrations/kubernetes/write.ts:
  'dryRun: isRefusal(answer)': A refusal is no answer, so the next condition passes it by, and `bodyOf` returns the same refusal.
src/audit/checkpointer.ts:
  'compare: note !== null && note === this.#signed?.note && keyId === `${signer.name}+${signer.id}`': It only saves work. This very note was signed for this very tree or verified against it, and a tree only grows.
  'checkPeriodically: !this.#stop.signal.aborted': It only saves work. Only `close` aborts the signal, and it runs a round of its own as soon as the loop has ended.
  'sign: !this.#keyIsRecorded': It only saves a write. A recorded key that is not the signer's stops the round before it signs, so the same value would be stored again.
src/app/restores.ts:
  'refresh: this.#restore.isRecorded !== true': It only saves a transaction, which looks again and records nothing twice.
src/app/cluster-identities.ts:
  'compare: stored.other !== ""': It only saves a write of the value that is stored already.
