src/approvals/policy/decide-affected.ts:
  'withApprovals: added.size === 0': It only saves work. With no added rule, an allowed change has no requirement, and any other gets the same one again, from the same rules in the same order. Loading refuses two rules of one name.
