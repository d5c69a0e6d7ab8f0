src/integrations/postgres/statements/describe.ts:
  'describeStatement: field === "query"': Every EXPLAIN has a query, and the parser lists it before the options, its only other field. So the query is the first child in any case.
src/integrations/postgres/statements/refused.ts:
  'reachesOutside: type !== "DefElem"': It only narrows the type. No other node has a `defname`, and the `arg` of any other is an expression and never a bare `String`, so no later condition holds for it.
src/integrations/postgres/statements/tree.ts:
  'listNodes: Array.isArray(value)': It only saves work. `withType` finds no type for a list, since the fields in `typeByField` hold single nodes, and the next condition then enters the same items in the same order.
