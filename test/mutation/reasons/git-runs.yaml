src/features/git/run/record.ts:
  'record: !request': Without a request there is no execution either, so the next operand gives the same refusal.
src/features/git/run/await-merge.ts:
  'pollPullRequest: isRefusal(pull)': It only narrows the type. For a refusal `look` is a wait and never null, so the operand before it has already returned.
src/features/git/run/approved.ts:
  'approvedHead: change !== undefined': It only narrows the type. A plan with the approved digest has the approved commit.
