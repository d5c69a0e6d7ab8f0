src/integrations/postgres/columns/shown.ts:
  'mayRead: exposure.kind !== "table"': Any other exposure is of a view, which the same query lists in `hidden.views`. The statement uses that view, so the next condition returns true too.
