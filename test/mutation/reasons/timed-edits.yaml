src/features/timed-edits/job.ts:
  'beginOrEnd: write !== "proposed"': It only saves a transaction. For a proposed write `syncTimedEdits` begins no time and takes no field. It only wakes the job that is running, which then sets its own next time.
src/features/timed-edits/sync.ts:
  'syncTimedEdits: request.execution === null': It only saves a read. Without an execution `keepRecord` returns before it stores anything, and `findWrite` answers "none".
  'keepRecord: stored === null': It only saves a write. If a record is stored, `edit` is that very record, read in this transaction.
