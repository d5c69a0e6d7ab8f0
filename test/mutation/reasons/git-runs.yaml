src/features/git/run/record.ts:
  'record: !request': Without a request there is no execution either, so the next operand gives the same refusal.
