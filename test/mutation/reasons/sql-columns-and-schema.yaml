src/integrations/postgres/columns/shown.ts:
  'mayRead: exposure.kind !== "table"': Any other exposure is of a view, which the same query lists in `hidden.views`. The statement uses that view, so the next condition returns true too.
src/integrations/postgres/columns/guard.ts:
  'checkCopy: !(error instanceof QueryError)': It only narrows the type. No other error has a `sqlState`, so the next operand throws it too.
src/integrations/postgres/columns/messages.ts:
  'screenMessages: !(error instanceof QueryError)': It only narrows the type. For any other error `said` is null, so the next operand throws it too.
