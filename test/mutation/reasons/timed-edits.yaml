src/features/timed-edits/sync.ts:
  'syncTimedEdits: request.execution === null': It only saves a read. Without an execution `keepRecord` returns before it stores anything, and `findWrite` answers "none".
  'keepRecord: stored === null': It only saves a write. If a record is stored, `edit` is that very record, read in this transaction.
